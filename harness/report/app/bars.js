// Draws rows of bars, with one bar for each platform. A physical limit or a target is a mark on its bar.
import {make} from "./elements.js";
import {figure} from "./figure.js";
import {chartLegend, platformClass, platformColour} from "./platforms.js";

const markWords = {limit: "the machine's limit", target: "target"};
const markPath = (kind, x, y, length = 12) => make(`path.${kind}`, {d: kind === "limit" ? `M${x} ${y - length / 2}v${length}` : `M${x} ${y - 4}l4 4l-4 4l-4 -4z`});
export const fromEarlierRun = (values) => values.some(({old}) => old) && [false, "* from an earlier run"];

// Returns a function that maps a value to its position on the axis, from 0 to 1.
export function axisPosition({log, from, to}) {
  const bend = log ? Math.log : Number;
  return (value) => (bend(Math.min(to, Math.max(from, value))) - bend(from)) / (bend(to) - bend(from));
}

export function barChart({id, title, rows, axis, ratio}, subtitle) {
  const all = rows.flatMap(({bars}) => bars), distinct = (list) => [...new Set(list)];
  const namesOf = (paint) => distinct(all.map(({platform}) => platform)).filter((platform) => platformColour(platform) === paint);
  const legend = chartLegend([
    ...distinct(all.map(({platform}) => platformColour(platform))).map((paint) => [make(`rect.platform.${paint}`, {width: 18, height: 9, y: 1}), namesOf(paint).join(", ")]),
    ...distinct(all.flatMap(({marks = []}) => marks.map(({kind}) => kind))).map((kind) => [markPath(kind, 12, 5), markWords[kind]]),
    fromEarlierRun(all)]);
  const says = `${title}: ${rows.map(({name, bars}) => `${name} ${bars.map((bar) => `${bar.platform} ${bar.text}`).join(", ") || "not measured"}`).join("; ").slice(0, 4000)}`;
  // Platforms that share a colour are named next to their bars.
  const textOf = ({platform, text, old}) => `${namesOf(platformColour(platform)).length > 1 ? `${platform} ` : ""}${text}${old ? "*" : ""}`;
  const pitch = rows.some(({bars}) => bars.length > 1) ? 12 : 18;  // the distance between the bars of one row
  const height = 20 + rows.reduce((sum, {bars}) => sum + pitch * Math.max(1, bars.length) + 7, 0);
  return figure({address: id, title, subtitle, says, legend, height}, (width) => drawBars({rows, axis, ratio, textOf, pitch}, width, height));
}

function drawBars({rows, axis, ratio, textOf, pitch}, width, height) {
  const letter = 6.5, longest = (texts) => letter * Math.max(0, ...texts.map(({length}) => length));
  const left = Math.min(0.45 * width, longest(rows.map(({name}) => name))) + 6;
  const right = width - Math.min(0.35 * width, longest(rows.flatMap(({bars}) => bars.length ? bars.map(textOf) : ["not measured"]))) - 10;
  const position = axisPosition(axis), x = (value) => left + (right - left) * position(value), drawn = [];
  const fitting = (name) => {
    const letters = [...name], half = Math.floor((left - 6) / letter / 2);
    return letters.length > 2 * half + 1 ? `${letters.slice(0, half).join("")}…${letters.slice(-half).join("")}` : name;
  };
  let y = 22;
  for (const {name, bars} of rows) {
    drawn.push(make("text.value", {x: 0, y: y + pitch * Math.max(1, bars.length) / 2 + 2}, fitting(name), make("title", name)));
    if (!bars.length) drawn.push(make("text", {x: width, y: y + pitch / 2 + 2, "text-anchor": "end"}, "not measured"));
    for (const [i, bar] of bars.entries()) {
      const [from, to] = [x(axis.origin), x(bar.value)].sort((a, b) => a - b), top = y + pitch * i, {marks = []} = bar;
      drawn.push(make("g", make("title", [`${name}: ${bar.text}`, bar.details, ...marks.map(({text}) => text)].join("\n")),
        make(`rect.${platformClass(bar.platform)}`, {x: from, y: top, width: Math.max(2, to - from), height: pitch - 3}),
        marks.map(({kind, value}) => markPath(kind, x(value), top + (pitch - 3) / 2, pitch)),
        make(`text.${ratio && bar.value < 0.95 ? "worse" : "value"}`, {x: width, y: top + pitch / 2 + 2, "text-anchor": "end"}, textOf(bar))));
    }
    y += pitch * Math.max(1, bars.length) + 7;
  }
  // A tick's label is omitted if it would overlap the previous label.
  let taken = -Infinity;
  const ticks = axis.ticks.map(([value, text]) => {
    const half = letter * text.length / 2 + 2, hasRoom = x(value) - half > taken;
    if (hasRoom) taken = x(value) + half;
    return [make(`line.${value === axis.origin ? "zero" : "grid"}`, {x1: x(value), x2: x(value), y1: 15, y2: height}),
      hasRoom && make("text", {x: x(value), y: 10, "text-anchor": "middle"}, text)];
  });
  return make("svg", {viewBox: `0 0 ${width} ${height}`, width, height}, ticks, drawn);
}
