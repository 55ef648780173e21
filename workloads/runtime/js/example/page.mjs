// The demo page: trains both networks alternately, and shows their progress. Both get time slices of the same length, and a
// network's rate counts only the time that it spent training.
import {createNetwork, support} from "../index.mjs";
import {digits, pixels, pixelsOf} from "./digits.mjs";
import {PlainNetwork} from "./plain_network.mjs";

const widths = [pixels, 256, 128, 10];
const batch = 32, rate = 0.1, timeSliceMs = 6, testEveryMs = 250, shownImageCount = 40;
/** @param {string} id @returns {any} */
const $ = (id) => document.getElementById(id);

const {learn, test} = /** @type {any} */ (await digits().catch(showError));
/** @param {Float32Array} row */
const argmax = (row) => row.indexOf(Math.max(...row));
/** @param {Float32Array} probabilities */
const predictedDigits = (probabilities) => Array.from({length: probabilities.length / 10},
  (_, i) => argmax(probabilities.subarray(10 * i, 10 * i + 10)));

/** @param {Error} problem */
function showError(problem) {
  $("problem").hidden = false;
  $("problem").textContent = problem.message;
  throw problem;
}

// One of the two competing networks. Both see the same batches in the same order.
class Competitor {
  images = 0;
  ms = 0;
  next = 0;
  lastEvaluatedMs = -Infinity;
  /** @type {number[][]} */
  points = [];
  /** @type {number[]} */
  answers = [];

  /** @param {string} name @param {(x: Float32Array, labels: Uint32Array) => unknown} train @param {(x: Float32Array) => Float32Array} predict */
  constructor(name, train, predict) {
    this.name = name;
    this.train = train;
    this.predict = predict;
  }

  trainForOneSlice() {
    const startMs = performance.now();
    do {
      const at = (this.next++ * batch) % (learn.count - batch);
      this.train(learn.x.subarray(at * pixels, (at + batch) * pixels), learn.labels.subarray(at, at + batch));
      this.images += batch;
    } while (performance.now() - startMs < timeSliceMs);
    this.ms += performance.now() - startMs;
    if (this.ms - this.lastEvaluatedMs > testEveryMs) this.evaluate();
  }

  evaluate() {
    this.lastEvaluatedMs = this.ms;
    this.answers = predictedDigits(this.predict(test.x));
    const correct = this.answers.filter((answer, i) => answer === test.labels[i]).length;
    this.points.push([this.ms / 1000, 100 * correct / test.count]);
    $(`${this.name}-rate`).textContent = Math.round(this.perSecond).toLocaleString("en");
    $(`${this.name}-right`).textContent = (100 * correct / test.count).toFixed(1);
  }

  get perSecond() { return this.ms === 0 ? 0 : 1000 * this.images / this.ms; }
}

/** @type {import("../index.js").Network} */
let net;
/** @type {Competitor[]} */
let competitors;
let running = true;

async function restart() {
  const previous = net;
  net = await createNetwork({widths, batchMax: batch}).catch(showError);
  previous?.close();
  const layers = widths.slice(1).map((_, i) => ({weights: net.weights(i), bias: net.bias(i)}));
  const plain = new PlainNetwork(widths, layers, test.count);
  competitors = [
    new Competitor("own", (x, labels) => net.train(x, labels, {rate}), (x) => net.predict(x)),
    new Competitor("plain", (x, labels) => plain.train(x, labels, rate), (x) => plain.predict(x)),
  ];
}

const images = Array.from({length: shownImageCount}, (_, i) => {
  const figure = document.createElement("figure");
  const canvas = Object.assign(document.createElement("canvas"), {width: 8, height: 8});
  const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
  const image = context.createImageData(8, 8);
  for (let p = 0; p < pixels; ++p) image.data.set([0, 0, 0].fill(255 * test.x[i * pixels + p]).concat(255), 4 * p);
  context.putImageData(image, 0, 0);
  const caption = document.createElement("figcaption");
  figure.append(canvas, caption);
  $("digits").append(figure);
  return caption;
});

function drawChart() {
  const canvas = $("chart"), context = canvas.getContext("2d"), style = getComputedStyle(document.documentElement);
  const {width, height} = canvas;
  const seconds = Math.max(5, ...competitors.map(({points}) => points.at(-1)?.[0] ?? 0));
  /** @param {number[]} point */
  const toCanvas = ([x, y]) => [90 + (width - 110) * x / seconds, height - 40 - (height - 60) * y / 100];
  context.clearRect(0, 0, width, height);
  context.font = "24px system-ui, sans-serif";
  context.fillStyle = context.strokeStyle = style.color;
  context.globalAlpha = 0.5;
  for (const percent of [0, 50, 100]) {
    const [x, y] = toCanvas([0, percent]);
    context.fillText(`${percent} %`, 0, y + 8);
    context.fillRect(x, y, width - 110, 1);
  }
  context.fillText(`${seconds.toFixed(0)} s`, width - 60, height - 8);
  context.globalAlpha = 1;
  context.lineWidth = 4;
  for (const {name, points} of competitors) {
    context.strokeStyle = style.getPropertyValue(`--${name}`);
    context.beginPath();
    points.forEach((point) => context.lineTo(...toCanvas(point)));
    context.stroke();
  }
}

function show() {
  const [own, plain] = competitors;
  drawChart();
  if (plain.ms > 0) $("ratio").textContent = `${(own.perSecond / plain.perSecond).toFixed(1)} times as fast`;
  images.forEach((caption, i) => {
    caption.textContent = String(own.answers[i] ?? "");
    caption.className = own.answers[i] === test.labels[i] ? "" : "wrong";
  });
  const drawn = pixelsOf($("pad"));
  $("read").textContent = drawn === null ? "–" : argmax(net.predict(drawn));
}

function frame() {
  if (running) competitors.forEach((competitor) => competitor.trainForOneSlice());
  show();
  requestAnimationFrame(frame);
}

$("run").onclick = () => {
  running = !running;
  $("run").textContent = running ? "Pause" : "Go on";
};
$("again").onclick = restart;

const pad = $("pad").getContext("2d", {willReadFrequently: true});
Object.assign(pad, {strokeStyle: "#fff", lineWidth: 20, lineCap: "round", lineJoin: "round"});
$("pad").onpointerdown = (/** @type {PointerEvent} */ {offsetX, offsetY, pointerId}) => {
  $("pad").setPointerCapture(pointerId);
  pad.beginPath();
  pad.moveTo(offsetX, offsetY);
};
$("pad").onpointermove = (/** @type {PointerEvent} */ {buttons, offsetX, offsetY}) => {
  if (buttons === 0) return;
  pad.lineTo(offsetX, offsetY);
  pad.stroke();
};
$("clear").onclick = () => pad.clearRect(0, 0, 192, 192);

await restart();
$("variant").textContent = `(${support().variant})`;
frame();
