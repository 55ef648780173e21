// Draws a strip plot: the change of each pair as a point, over the tolerance band. The plot shows why the verdict is slower, same or unsure.
// The scale is linear within the tolerance and logarithmic far from it, so that 3 % and 900 % both fit.
function stripScale(some) {
  const own = some.filter((one) => one.pairs?.length), unit = own[0]?.unit, alike = own.filter((one) => one.unit === unit);
  const spans = alike.map(({tolerance}) => tolerance).filter(Boolean).sort((a, b) => a - b);
  const all = alike.flatMap(({pairs, low, high}) => [...pairs, low, high]).filter(Number.isFinite);
  const step = spans[spans.length >> 1] || [...all].map(Math.abs).sort((a, b) => a - b)[all.length >> 1] || 1;
  const bend = (value) => Math.asinh(value / step);
  const [least, most] = [1.5 * Math.min(-step, ...all), 1.5 * Math.max(step, ...all)].map(bend), room = 0.04 * (most - least);
  const at = (value) => (bend(value) - least + room) / (most - least + 2 * room);
  const marks = [0, step, -step];
  for (let far = 1; far < 1e9; far *= 10) for (const value of [far, 2 * far, 5 * far]) if (value > 1.5 * step) marks.push(value, -value);
  return {unit, at, marks: marks.filter((value) => at(value) > 0.02 && at(value) < 0.98)};
}

const stripLegend = (chance) => ["● one pair, the first on top  ", make("span.key.middle"), ` estimate, ${chance || "95 % interval"}  `,
  make("span.key.band"), " within the tolerance; beyond it, the axis is logarithmic"];

function stripAxis(scale, width) {
  let taken = [];
  const signed = (value) => `${value > 0 ? "+" : value < 0 ? "−" : ""}${Number(Math.abs(value).toPrecision(3))}${scale.unit}`;
  const words = scale.marks.filter((value) => {
    const x = width * scale.at(value), free = taken.every((other) => Math.abs(other - x) > 46) && x > 16 && x < width - 16;
    if (free) taken = [...taken, x];
    return free;
  });
  return make("svg.strip", {viewBox: `0 0 ${width} 16`, width, height: 16, "aria-hidden": "true"},
    words.map((value) => make("text", {x: width * scale.at(value), y: 12, "text-anchor": "middle"}, signed(value))));
}

function strip(result, scale, width, height = 34) {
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
