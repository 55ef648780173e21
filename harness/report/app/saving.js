// Saves a chart as a picture that can be read alone, and the page's numbers as JSON.
import {make} from "./elements.js";
import {benchmarks, facts, linesOf, runs} from "./facts.js";

/** @param {string} name @param {Blob} content */
function saveFile(name, content) {
  const address = URL.createObjectURL(content);
  make("a", {href: address, download: name}).click();
  setTimeout(() => URL.revokeObjectURL(address), 10000);
}

/** A long title loses its middle, because its end has the platform. @param {string} title */
function fileNameOf(title) {
  const letters = [...title.replace(/[^\p{L}\p{N}_.]+/gu, "-").replace(/^[-.]+|-$/g, "")];
  return `${(letters.length > 120 ? [...letters.slice(0, 60), ...letters.slice(-60)] : letters).join("")}.png`;
}

/**
 * The browser lays the picture out with the page's own styles, so its legend is the one on the page.
 * @param {{title: string, subtitle: string, legend: Node}} texts
 * @param {(width: number, density: number) => Element & {chart?: import("uplot")}} draw
 */
export async function savePicture({title, subtitle, legend}, draw) {
  const width = 900, density = 2, drawn = draw(width, density), {chart} = drawn;
  await new Promise((done) => { setTimeout(done); });  // uPlot draws after the current task.
  // An SVG image can't hold a canvas, so that gets a gap, and is painted over it.
  const gap = make("div", {style: `height: ${(chart?.height ?? 0) / density}px`});
  const sheet = make("div.picture", make("h2", title), make("p.muted", subtitle), chart ? gap : drawn, make("div.legend", legend),
    make("small", facts.kicker.join(" · ")));
  document.body.append(sheet);
  const frame = sheet.getBoundingClientRect(), place = gap.getBoundingClientRect(), height = Math.floor(frame.height);
  const svg = make("svg", {viewBox: `0 0 ${frame.width} ${height}`, width: density * frame.width, height: density * height},
    make("style", [...document.querySelectorAll("style")].map((style) => style.textContent)), make("foreignObject", {width: frame.width, height}, sheet));
  const image = make("img", {src: `data:image/svg+xml,${encodeURIComponent(new XMLSerializer().serializeToString(svg).toWellFormed())}`});
  await image.decode();
  const canvas = make("canvas", {width: density * frame.width, height: density * height}), pen = canvas.getContext("2d");
  pen.scale(density, density);
  pen.drawImage(image, 0, 0, frame.width, height);
  if (chart) pen.drawImage(chart.ctx.canvas, place.left - frame.left, place.top - frame.top, place.width, place.height);
  chart?.destroy();
  canvas.toBlob((/** @type {Blob} */ content) => saveFile(fileNameOf(title), content));
}

// The facts keep their numbers as integers and differences, to be small. The file has them as the page shows them.
export function saveNumbers() {
  const history = (/** @type {any} */ benchmark) => {
    const {id, name, about, platform, metric, unit, decimals, change, scaled_to: scaledTo} = benchmark;
    const points = linesOf(benchmark).flatMap((/** @type {{machine: string, points: any[]}} */ {machine, points: own}) =>
      own.map(({at, value, low, high, isCarried}) => ({commit: runs[at].commit, time: new Date(1000 * runs[at].time).toISOString(), machine,
        value: value / 10 ** decimals, low: low / 10 ** decimals, high: high / 10 ** decimals, carried: isCarried})));
    return {id, name, about, platform, metric, unit: unit.trim(), change, scaled_to: scaledTo, points};
  };
  const launches = (/** @type {{unit: string, decimals: number, before: number[], after: number[]}} */ {unit, decimals, before, after}) =>
    ({unit: unit.trim(), before: before.map((value) => value / 10 ** decimals), after: after.map((value) => value / 10 ** decimals)});
  const numbers = {...facts, branches: undefined, runs, benchmarks: benchmarks.map(history)};
  saveFile("report.json", new Blob([JSON.stringify(numbers, (key, value) => (key === "launches" ? launches(value) : value))]));
}
