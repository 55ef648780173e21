// Wraps a chart with a caption, a link, and a button that saves it as an image. The chart is drawn when it scrolls into view, and
// redrawn when the width or the colour scheme changes, and for printing. `draw(width, zoom)` returns an element, with all sizes
// multiplied by `zoom`.
import {colour, make} from "./elements.js";
import {walk} from "./plot.js";

const waiting = new Map();
const seen = new IntersectionObserver((entries) => {
  for (const {target, isIntersecting} of entries) if (isIntersecting) drawNow(target);
}, {rootMargin: "300px"});

// Calls `draw` when the element is about to scroll into view.
export function whenSeen(element, draw) {
  waiting.set(element, draw);
  seen.observe(element);
  return element;
}
function drawNow(element) {
  seen.unobserve(element);
  waiting.get(element)?.();
  waiting.delete(element);
}

const figures = new Set();
const resized = new ResizeObserver((entries) => {
  if (document.documentElement.matches(".paper")) return;
  for (const entry of entries) {
    const target = /** @type {Element & {drawnWidth?: number, draw: () => void}} */ (entry.target);
    if (target.clientWidth && target.clientWidth !== target.drawnWidth) target.draw();
  }
});

export function figure({address, title, says, legend, height = 0}, draw) {
  const place = make("div.plot", {role: "img", "aria-label": says});
  place.style.minHeight = `${height}px`;
  place.draw = (width = place.clientWidth, zoom = 1) => {
    place.firstElementChild?.chart?.destroy();
    place.drawnWidth = width;
    place.replaceChildren(draw(width, zoom));
    place.style.minHeight = "";
    if (place.firstElementChild.chart) place.tabIndex = 0;
  };
  place.addEventListener("keydown", (event) => walk(place.firstElementChild?.chart, event));
  whenSeen(place, () => {
    figures.add(place);
    resized.observe(place);
    if (place.clientWidth) place.draw();
  });
  return make("figure", place, make("figcaption", make("span", legend), make("span.tools",
    make("a", {href: `#${address}`, "aria-label": `Link to this chart: ${title}`}, "Link"),
    make("button", {type: "button", "aria-label": `Save picture: ${title}`, click: () => save(title, draw)}, "Save picture"))));
}

// Releases the charts inside an element that is no longer shown.
export function forgetFigures(element) {
  for (const place of element.querySelectorAll(".plot")) {
    place.firstElementChild?.chart?.destroy();
    resized.unobserve(place);
    figures.delete(place);
  }
}

const redraw = (...how) => { for (const place of figures) if (place.isConnected && place.clientWidth) place.draw(...how); };
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => redraw());

// Printing needs a white background, less width than most windows have, and a higher resolution.
let closedCards = [];
addEventListener("beforeprint", () => {
  document.documentElement.classList.add("paper");
  closedCards = [...document.querySelectorAll(".card.closed")];
  for (const card of closedCards) card.show(true);
  for (const element of [...waiting.keys()]) if (element.checkVisibility()) drawNow(element);
  redraw(660, 3);
});
addEventListener("afterprint", () => {
  document.documentElement.classList.remove("paper");
  for (const card of closedCards) card.show(false);
  redraw();
});

// Saves a PNG with the title above the chart, so that it makes sense on its own.
async function save(title, draw) {
  const width = 900, zoom = 2, drawn = draw(width, zoom);
  await new Promise((done) => { setTimeout(done); });  // uPlot draws after the current task
  const image = drawn.matches("svg") ? await pictureOf(drawn, zoom) : drawn.querySelector("canvas");
  const canvas = make("canvas", {width: image.width + 40 * zoom, height: image.height + 64 * zoom}), pen = canvas.getContext("2d");
  pen.fillStyle = colour("surface");
  pen.fillRect(0, 0, canvas.width, canvas.height);
  pen.fillStyle = colour("ink");
  pen.font = `600 ${15 * zoom}px system-ui, sans-serif`;
  pen.fillText(title, 20 * zoom, 30 * zoom, canvas.width - 40 * zoom);
  pen.drawImage(image, 20 * zoom, 44 * zoom);
  drawn.chart?.destroy();
  canvas.toBlob((content) => saveFile(`${title.replace(/[^\w.-]+/g, "-").slice(0, 80)}.png`, content));
}
export function saveFile(name, content) {
  const address = URL.createObjectURL(content);
  make("a", {href: address, download: name}).click();
  setTimeout(() => URL.revokeObjectURL(address), 10000);
}
async function pictureOf(svg, zoom) {
  for (const side of ["width", "height"]) svg.setAttribute(side, zoom * svg.getAttribute(side));
  svg.prepend(make("style", [...document.querySelectorAll("style")].map((style) => style.textContent)));
  const image = new Image(svg.getAttribute("width"), svg.getAttribute("height"));
  image.src = `data:image/svg+xml,${encodeURIComponent(new XMLSerializer().serializeToString(svg))}`;
  await image.decode();
  return image;
}
