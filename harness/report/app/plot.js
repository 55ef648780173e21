// Helpers for all uPlot charts: axes, colours, and drawing text on the canvas.
import uPlot from "uplot";
import {colour, make} from "./elements.js";

export function plot(width, height, density, {series, axes: [across, up], hooks, padding, ...rest}, data) {
  const paint = colour("muted"), font = `${11 * density}px system-ui, "DejaVu Sans", sans-serif`;
  const axis = {stroke: paint, font, ticks: {show: false}, gap: 6 * density};
  const holder = make("div.chart");
  holder.chart = new uPlot({
    width: width * density, height: height * density, padding: padding.map((side) => side * density), pxAlign: false, legend: {show: false},
    cursor: {y: false, drag: {x: false, y: false}, points: {size: 9}},
    series: [{}, ...series.map((one) => ({spanGaps: true, ...one, width: (one.width ?? 1.5) * density, points: {show: false, ...one.points, size: 6 * density, width: 0}}))],
    axes: [{...axis, grid: {show: false}, size: 26 * density, space: 70 * density, ...across},
      {...axis, grid: {stroke: colour("line"), width: density}, size: 48 * density, space: 34 * density, ...up}],
    hooks, ...rest,
  }, data, holder);
  return holder;
}

// Returns uPlot's `range` and `splits` for a scale that begins and ends at a tick, so that every value can be read off.
// It has about `steps` steps. `extent` returns the lowest and the highest value that the chart draws. Most charts have fixed-point
// integers, which need no step below 1.
export function coveringScale(steps, extent = (chart, low, high) => [low, high], minStep = 1) {
  let ticks = [];
  const range = (chart, low, high) => {
    const [least, most] = extent(chart, low ?? 0, high ?? 0), rough = Math.max(minStep, (most - least || Math.abs(most) / 5) / Math.max(2, steps));
    const power = 10 ** Math.floor(Math.log10(rough)), step = power * [1, 2, 5, 10].find((factor) => factor * power >= rough);
    const first = Math.floor(least / step), last = Math.max(first + 1, Math.ceil(most / step));
    ticks = Array.from({length: last - first + 1}, (_, i) => (first + i) * step);
    return [ticks[0], ticks.at(-1)];
  };
  return {range, splits: () => ticks};
}

// Returns functions that draw on a chart's canvas in device pixels. `to` holds the bounds of the plot area.
export function penOf(chart, density) {
  const {ctx, bbox: {left, top, width, height}} = chart, ratio = devicePixelRatio * density;
  // uPlot caches the font that it last set, so that font has to be restored.
  const inFont = (bold, act) => {
    ctx.save();
    ctx.font = `${bold ? 600 : 400} ${(bold ? 12.5 : 11) * ratio}px system-ui, "DejaVu Sans", sans-serif`;
    const result = act();
    ctx.restore();
    return result;
  };
  const wide = (words, bold) => inFont(bold, () => ctx.measureText(words).width);
  const labels = [];
  return {
    ratio, wide, to: {left, top, right: left + width, bottom: top + height},
    x: (value) => chart.valToPos(value, "x", true), y: (value) => chart.valToPos(value, "y", true),
    // A label is left out if it would cover an earlier one, so callers write the important ones first.
    write(words, x, y, paint, {bold = false, align = "left"} = {}) {
      const size = wide(words, bold);
      const left = Math.max(0, Math.min(ctx.canvas.width - size, x - (align === "right" ? size : align === "center" ? size / 2 : 0)));
      const box = {left, right: left + size, top: y - 10 * ratio, bottom: y + 2 * ratio};
      if (labels.some((other) => box.left < other.right && other.left < box.right && box.top < other.bottom && other.top < box.bottom)) return;
      labels.push(box);
      inFont(bold, () => {
        Object.assign(ctx, {textAlign: "left", textBaseline: "alphabetic", lineJoin: "round", lineWidth: 4 * ratio, strokeStyle: colour("surface"), fillStyle: colour(paint)});
        ctx.setLineDash([]);
        ctx.strokeText(words, left, y);  // the outline keeps the text legible in front of lines
        ctx.fillText(words, left, y);
      });
    },
    line(paint, dash, x1, y1, x2, y2) {
      ctx.save();
      ctx.strokeStyle = colour(paint);
      ctx.lineWidth = 1.2 * ratio;
      ctx.setLineDash(dash.map((part) => part * ratio));
      ctx.beginPath();
      ctx.moveTo(x1, y1);
      ctx.lineTo(x2, y2);
      ctx.stroke();
      ctx.restore();
    },
    // Turns the dot of a point into a ring.
    hollow(x, y) {
      ctx.save();
      ctx.fillStyle = colour("surface");
      ctx.beginPath();
      ctx.arc(x, y, 2 * ratio, 0, 2 * Math.PI);
      ctx.fill();
      ctx.restore();
    },
    area(paint, corners) {
      ctx.save();
      ctx.clip(new Path2D(`M${left},${top}h${width}v${height}h${-width}z`));
      Object.assign(ctx, {fillStyle: colour(paint), globalAlpha: 0.5});
      ctx.fill(new Path2D(`M${corners.join("L")}z`));
      ctx.restore();
    },
    fill(paint, x, y, wide, high) {
      ctx.fillStyle = colour(paint);
      ctx.fillRect(x, y, wide, high);
    },
  };
}
