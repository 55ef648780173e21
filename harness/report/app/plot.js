// Helpers for all uPlot charts: axes, colours, drawing text on the canvas, and navigation by mouse or keyboard.
import uPlot from "uplot";
import {colour, make} from "./elements.js";

export function plot(width, height, zoom, {series, axes: [across, up], hooks, padding, ...rest}, data) {
  const paint = colour("muted"), font = `${11 * zoom}px system-ui, "DejaVu Sans", sans-serif`;
  const axis = {stroke: paint, font, ticks: {show: false}, gap: 6 * zoom};
  const holder = make("div.chart");
  holder.chart = new uPlot({
    width: width * zoom, height: height * zoom, padding: padding.map((side) => side * zoom), pxAlign: false, legend: {show: false},
    cursor: {y: false, drag: {x: true, y: false}, points: {size: 9}},
    series: [{}, ...series.map((one) => ({spanGaps: true, ...one, width: (one.width ?? 1.5) * zoom, points: {show: false, ...one.points, size: 6 * zoom, width: 0}}))],
    axes: [{...axis, grid: {show: false}, size: 26 * zoom, space: 70 * zoom, ...across},
      {...axis, grid: {stroke: colour("line"), width: zoom}, size: 48 * zoom, space: 34 * zoom, ...up}],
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
export function penOf(chart, zoom) {
  const {ctx, bbox: {left, top, width, height}} = chart, ratio = devicePixelRatio * zoom;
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

// The arrow keys move from point to point, + and - zoom, and Escape resets the zoom.
export function walk(chart, event) {
  if (!chart) return;
  const [x] = chart.data, {min, max} = chart.scales.x, now = chart.cursor.idx ?? x.length;
  if (event.key === "ArrowLeft" || event.key === "ArrowRight") {
    const to = Math.min(x.length - 1, Math.max(0, now + (event.key === "ArrowLeft" ? -1 : 1)));
    chart.setCursor({left: chart.valToPos(x[to], "x"), top: 0});
  } else if (event.key === "+" || event.key === "-") {
    const half = (max - min) * (event.key === "+" ? 0.25 : 1), middle = x[now] ?? (min + max) / 2;
    chart.setScale("x", {min: Math.max(x[0], middle - half), max: Math.min(x.at(-1), middle + half)});
  } else if (event.key === "Escape" && max - min < x.at(-1) - x[0]) {
    chart.setScale("x", {min: x[0], max: x.at(-1)});
  } else {
    return;
  }
  event.preventDefault();
  event.stopPropagation();
}
