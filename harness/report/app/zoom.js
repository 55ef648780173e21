// Zooms a history in on a range of commits, by mouse, touch or keyboard. The range is in the URL, so each drawing of the chart has it.
import {choose, chosen} from "./address.js";
import {nameOfRun, runNamed} from "./facts.js";

/** @typedef {ReturnType<typeof zoomOf>} Zoom */

/** A range has the first and the last position on the chart's axis. @param {string} id @param {{at: number}[]} axis the chart's runs */
export function zoomOf(id, axis) {
  const name = `zoom.${id}`, last = axis.length - 1;
  const range = () => {
    const [from, to] = chosen(name).split("..").map(runNamed);
    const low = axis.findIndex(({at}) => at >= from?.at), high = axis.findLastIndex(({at}) => at <= to?.at);
    return low >= 0 && low < high ? [low, high] : [0, last];
  };
  const set = (/** @type {number} */ from, /** @type {number} */ to) => {
    const low = Math.max(0, Math.floor(from)), high = Math.min(last, Math.ceil(to));
    if (low < high) choose(name, high - low === last ? "" : `${nameOfRun(axis[low])}..${nameOfRun(axis[high])}`);
  };
  return {name, range, set, reset: () => set(0, last), isOn: () => range()[1] - range()[0] < last};
}

/** uPlot's own dragging only knows the mouse. @param {import("uplot")} chart @param {Zoom} zoom */
export function zoomByDragging(chart, zoom) {
  const {over} = chart, minPixels = 8;
  /** @type {number | undefined} */
  let start;
  const xOf = (/** @type {PointerEvent} */ event) => Math.max(0, Math.min(over.clientWidth, event.clientX - over.getBoundingClientRect().left));
  const mark = (/** @type {number} */ from, /** @type {number} */ to) =>
    chart.setSelect({left: Math.min(from, to), width: Math.abs(to - from), top: 0, height: over.clientHeight}, false);
  over.addEventListener("pointerdown", (event) => {
    if (event.button !== 0) return;
    start = xOf(event);
    over.setPointerCapture(event.pointerId);
  });
  over.addEventListener("pointermove", (event) => { if (start !== undefined) mark(start, xOf(event)); });
  over.addEventListener("pointerup", (event) => {
    if (start === undefined || Math.abs(xOf(event) - start) < minPixels) return;
    const ends = [start, xOf(event)].map((x) => chart.posToVal(x, "x"));
    zoom.set(Math.min(...ends), Math.max(...ends));
  });
  over.addEventListener("lostpointercapture", () => {
    start = undefined;
    mark(0, 0);
  });
  over.addEventListener("dblclick", zoom.reset);
}

/**
 * The arrow keys move from point to point, + and - zoom around that point, and Escape resets the zoom.
 * @param {KeyboardEvent} event @param {() => import("uplot") | undefined} chartNow zooming replaces the chart @param {Zoom} zoom
 */
export function exploreByKey(event, chartNow, zoom) {
  if (event.ctrlKey || event.metaKey || event.altKey) return;  // Those zoom the browser, or go back.
  const [low, high] = zoom.range(), step = {ArrowLeft: -1, ArrowRight: 1}[event.key];
  let point = chartNow()?.cursor.idx ?? undefined;
  const middle = point ?? (low + high) / 2;
  if (step) point = Math.max(low, Math.min(high, (point ?? high + 1) + step));
  else if (event.key === "+") zoom.set((low + middle) / 2, (middle + high) / 2);
  else if (event.key === "-") zoom.set(low - (high - low) / 2, high + (high - low) / 2);
  else if (event.key === "Escape" && zoom.isOn()) zoom.reset();
  else return;
  event.preventDefault();
  event.stopPropagation();
  queueMicrotask(() => {  // A new chart has no scales before that.
    const chart = chartNow();
    if (point !== undefined) chart?.setCursor({left: chart.valToPos(point, "x"), top: 0});
  });
}
