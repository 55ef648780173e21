// Draws a strip plot: the change of each pair as a point, over the tolerance band. The plot shows why the verdict is slower, same or unsure.
// The scale is linear within the tolerance and logarithmic far from it, so that 3 % and 900 % both fit.
import {counted, make} from "./elements.js";

export function stripScale(some) {
  const own = some.filter((one) => one.pairs?.length), unit = own[0]?.unit, alike = own.filter((one) => one.unit === unit);
  const spans = alike.map(({tolerance}) => tolerance).filter(Boolean).sort((a, b) => a - b);
  const all = alike.flatMap(({pairs, low, high}) => [...pairs, low, high]).filter(Number.isFinite);
  const step = spans[spans.length >> 1] || [...all].map(Math.abs).sort((a, b) => a - b)[all.length >> 1] || 1;
  const bend = (value) => Math.asinh(value / step);
  const round = [];
  for (let power = 10 ** Math.floor(Math.log10(step)); power < 1e12; power *= 10) round.push(...[power, 2 * power, 5 * power].filter((value) => value > 1.5 * step));
  // The axis ends at the first mark beyond the values.
  const beyond = (value) => [step, ...round].find((mark) => mark >= value) ?? value;
  const ends = [beyond(Math.max(0, ...all)), -beyond(-Math.min(0, ...all))], [most, least] = ends.map(bend), room = 0.11 * (most - least);
  const at = (value) => (bend(value) - least + room) / (most - least + 2 * room);
  // The more important marks come first, because later ones are left out if there's no room.
  const marks = [ends[0], 0, ends[1], step, -step, ...round.flatMap((value) => [value, -value])];
  return {unit, at, marks: marks.filter((value) => value <= ends[0] && value >= ends[1])};
}

export const stripLegend = (chance) => ["● one pair  ", make("span.key.middle"), ` ${chance || "95 % interval"}  `, make("span.key.band"), " tolerance"];

export function stripAxis(scale, width) {
  let taken = [];
  const signed = (value) => `${value > 0 ? "+" : value < 0 ? "−" : ""}${Number(Math.abs(value).toPrecision(3))}${scale.unit}`;
  const words = scale.marks.filter((value) => {
    const x = width * scale.at(value), free = taken.every((other) => Math.abs(other - x) > 46);
    if (free) taken = [...taken, x];
    return free;
  });
  return make("svg.strip", {viewBox: `0 0 ${width} 16`, width, height: 16, "aria-hidden": "true"},
    words.map((value) => make("text", {x: width * scale.at(value), y: 12, "text-anchor": "middle"}, signed(value))));
}

export function strip(result, scale, width, height = 34) {
  const {pairs, tolerance, middle, low, high, tone, unit, what = "pair"} = result, x = (value) => Number((width * scale.at(value)).toFixed(1));
  const says = `${counted(pairs.length, what)} from ${Math.min(...pairs)} to ${Math.max(...pairs)}${unit}${tolerance ? `; tolerance ${tolerance}${unit}` : ""}`;
  const ends = [low ?? -Infinity, high ?? Infinity].map((value) => Math.min(width, Math.max(0, Number.isFinite(value) ? x(value) : value)));
  return make("svg.strip", {viewBox: `0 0 ${width} ${height}`, width, height, role: "img", "aria-label": says},
    tolerance > 0 && make("rect.band", {x: x(-tolerance), y: 0, width: x(tolerance) - x(-tolerance), height}),
    make("line.zero", {x1: x(0), x2: x(0), y1: 0, y2: height}),
    pairs.map((value, i) => make(`circle.${tone}`, {cx: x(value), cy: (5 + (height - 18) * (i + 0.5) / pairs.length).toFixed(1), r: 3.5},
      make("title", `${what} ${i + 1}: ${value > 0 ? "+" : ""}${value}${unit}`))),
    Number.isFinite(middle) && [make(`line.estimate.${tone}`, {x1: ends[0], x2: ends[1], y1: height - 4, y2: height - 4}),
      make(`line.estimate.${tone}`, {x1: x(middle), x2: x(middle), y1: height - 8, y2: height})]);
}
