// Draws values against a parameter, such as the number of agents. The colour shows the platform, and the dash pattern shows the benchmark.
// Several lines of one platform get a shade of its colour each. A vertical stroke is a 95 % interval.
import {axisPosition, fromEarlierRun} from "./bars.js";
import {make} from "./elements.js";
import {figure} from "./figure.js";
import {chartLegend, lineDashes, platformClass} from "./platforms.js";

export function lineChart({id, title, lines: allLines, axis, across}, subtitle) {
  const lines = withoutHiddenLines(allLines), dashes = lineDashes(lines, lines.map(({name}) => name)), height = 200;
  const hasOnePlatform = lines.every(({platform}) => platform === lines[0].platform);
  const paint = (line) => `${platformClass(line.platform)}.${hasOnePlatform && lines.length > 2 ? `shade-${lines.indexOf(line) % 4}` : ""}`;
  const stroke = (i, d) => make(`path.${paint(lines[i])}`, {d, "stroke-dasharray": dashes[i].join(" ")});
  const legend = chartLegend([...lines.map(({name, platform}, i) => [stroke(i, "M0 5h18"), hasOnePlatform && i < lines.length - 1 ? name : `${name}, ${platform}`]), fromEarlierRun(lines.flatMap(({points}) => points))]);
  const says = `${title}: ${lines.map(({name, platform, points}) => `${name}, ${platform}: ${points.map(({x, text}) => `${text} at ${x}`).join(", ")}`).join("; ").slice(0, 4000)}`;
  return figure({address: id, title, subtitle, says, legend, height}, (width) => drawLines({lines, axis, across, stroke, paint}, width, height));
}

// Lines that would cover each other become one, which has all their names.
function withoutHiddenLines(lines) {
  const isOnTop = (a, b) => a.platform === b.platform && a.points.length === b.points.length
    && a.points.every(({x, value}, i) => x === b.points[i].x && Math.abs(value - b.points[i].value) <= 0.005 * Math.abs(value));
  return [...Map.groupBy(lines, (line) => lines.find((other) => isOnTop(other, line))).values()]
    .map((alike) => ({...alike[0], name: alike.map(({name}) => name).join(" = ")}));
}

function drawLines({lines, axis, across, stroke, paint}, width, height) {
  const stops = [...new Set(lines.flatMap(({points}) => points.map(({x}) => x)))].sort((a, b) => a - b), first = stops[0], last = stops.at(-1);
  const endOf = ({points}) => `${points.at(-1).text}${points.some(({old}) => old) ? "*" : ""}`, longest = (texts) => 6.5 * Math.max(...texts.map(({length}) => length));
  const left = longest(axis.ticks.map(([, text]) => text)) + 10, right = width - Math.max(longest(lines.map(endOf)) + 12, longest([across]) + 3.3 * String(last).length + 7), top = 8, bottom = height - 20;
  const along = axisPosition({log: first > 0 && last > 100 * first, from: first, to: last}), up = axisPosition(axis);
  const x = (value) => left + (right - left) * (last > first ? along(value) : 0.5), y = (value) => bottom - (bottom - top) * up(value);
  // Each line is labelled with its last value. Labels move apart if they would overlap.
  let free = bottom + 4;
  const ends = [...lines].sort((a, b) => a.points.at(-1).value - b.points.at(-1).value).map((line, i) => {
    const at = Math.min(free, Math.max(y(line.points.at(-1).value), top + 12 * (lines.length - 1 - i)) + 4);
    free = at - 12;
    return make(`text.${paint(line)}`, {x: right + 8, y: at}, endOf(line));
  });
  let taken = -Infinity;
  const stopTexts = stops.map((stop) => {
    const half = 3.3 * String(stop).length + 1;
    if (x(stop) - half < taken) return false;
    taken = x(stop) + half;
    return make("text", {x: x(stop), y: height - 4, "text-anchor": "middle"}, String(stop));
  });
  return make("svg", {viewBox: `0 0 ${width} ${height}`, width, height},
    axis.ticks.map(([value, text]) => [make(`line.${value === 0 ? "zero" : "grid"}`, {x1: left, x2: right, y1: y(value), y2: y(value)}),
      make("text", {x: left - 8, y: y(value) + 4, "text-anchor": "end"}, text)]),
    stopTexts, make("text", {x: right + 3.3 * String(last).length + 5, y: height - 4}, across), ends,
    lines.map((line) => line.points.map(({x: stop, interval}) => interval && make(`path.interval.${paint(line)}`,
      {d: `M${x(stop)} ${y(Math.max(interval[0], axis.from))}V${y(Math.min(interval[1], axis.to))}`}))),
    lines.map(({name, points}, i) => [stroke(i, `M${points.map((point) => `${x(point.x)} ${y(point.value)}`).join("L")}`),
      points.map((point) => make(`circle.${paint(lines[i])}`, {cx: x(point.x), cy: y(point.value), r: 3}, make("title", `${name}: ${point.text}\n${point.details}`)))]));
}
