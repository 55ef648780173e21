// Draws a history as a sparkline. All sparklines share one scale, so that equal heights mean equal changes in every row.
import {make} from "./elements.js";
import {benchmarks, linesOf, runs} from "./facts.js";
import {whenSeen} from "./figure.js";

const spark = (() => {
  const width = 300, height = 40, edge = 4;
  const middleOf = ({tolerance, lines}, values) => tolerance ? (tolerance.low + tolerance.high) / 2 : lines.length ? [...values].sort((a, b) => a - b)[values.length >> 1] : 1;
  // The scale fits 90 % of the changes; larger ones are clamped to the edge.
  const sizes = benchmarks.flatMap(({changes}) => changes.map(({before, after}) => Math.abs(Math.log(after / before)))).filter(Number.isFinite).sort((a, b) => a - b);
  const reach = Math.max(0.15, (sizes[Math.floor(0.9 * sizes.length)] || 0));

  return (benchmark) => {
    const points = linesOf(benchmark).flatMap((line) => line.points), middle = middleOf(benchmark, points.map(({value}) => value));
    const across = (at) => edge + Math.round((width - 2 * edge) * at / Math.max(1, runs.length - 1));
    const down = (value) => {
      const share = value > 0 && middle > 0 ? Math.log(value / middle) : (value - middle) / (Math.abs(middle) || 1);
      return (height / 2 - (height / 2 - edge) * Math.max(-1, Math.min(1, share / reach))).toFixed(1);
    };
    // If several points share a pixel column, only their minimum and maximum are drawn.
    const path = linesOf(benchmark).map((line) => {
      const columns = new Map();
      for (const {at, value} of line.points) {
        const [least, most] = columns.get(across(at)) || [value, value];
        columns.set(across(at), [Math.min(least, value), Math.max(most, value)]);
      }
      return line.points.length && `M${[...columns].map(([x, ends]) => [...new Set(ends)].map((value) => `${x} ${down(value)}`).join("L")).join("L")}`;
    }).filter(Boolean).join("");
    const dots = benchmark.changes.map(({at, tone}) => [at, tone, points.find((point) => point.at === at)]).filter(([, , point]) => point);
    return make("svg.spark", {viewBox: `0 0 ${width} ${height}`, "aria-hidden": "true"}, make("line.grid", {x1: 0, x2: width, y1: height / 2, y2: height / 2}),
      make("path", {d: path}), dots.map(([at, tone, {value}]) => make(`circle.${tone}`, {cx: across(at), cy: down(value), r: 3.5})));
  };
})();

export const drawnLater = (benchmark) => {
  const place = make("span.sparks");
  return whenSeen(place, () => place.replaceChildren(spark(benchmark)));
};
