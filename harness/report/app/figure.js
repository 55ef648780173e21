// Wraps a chart with a caption, a link, and a button that saves it as an image. The chart is drawn when it scrolls into view, and
// redrawn when the width or the colour scheme changes, and for printing. `draw(width, density)` returns an element, with all sizes
// multiplied by `density`.
import {onChoice} from "./address.js";
import {copy, make} from "./elements.js";
import {savePicture} from "./saving.js";
import {exploreByKey, zoomByDragging} from "./zoom.js";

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

// A history has a `zoom`. Its legend follows the cursor and its range changes, so it also has `pictureTexts()`, for the saved picture.
export function figure({address, title, subtitle = "", says, legend, height = 0, zoom = undefined, pictureTexts = () => ({})}, draw) {
  const place = make("div.plot", {role: "img", "aria-label": says, tabindex: zoom && 0}), chartNow = () => place.firstElementChild?.chart;
  place.style.minHeight = `${height}px`;
  place.draw = (width = place.clientWidth, density = 1) => {
    chartNow()?.destroy();
    place.drawnWidth = width;
    place.replaceChildren(draw(width, density));
    place.style.minHeight = "";
    if (zoom) zoomByDragging(chartNow(), zoom);
  };
  whenSeen(place, () => {
    figures.add(place);
    resized.observe(place);
    if (place.clientWidth) place.draw();
  });
  const reset = zoom && make("button", {type: "button", click: () => { zoom.reset(); place.focus(); }}, "Reset zoom");
  if (zoom) {
    place.addEventListener("keydown", (event) => exploreByKey(event, chartNow, zoom));
    onChoice(zoom.name, place, () => {
      reset.hidden = !zoom.isOn();
      place.drawnWidth = 0;  // A hidden chart is then redrawn when it appears.
      if (figures.has(place) && place.clientWidth) place.draw();
    });
  }
  const copyLink = (event) => {
    event.preventDefault();
    copy(event.target.href, event.target, () => { location.hash = address; });
  };
  const shownLegend = make("span", legend), save = () => savePicture({title, subtitle, legend: shownLegend.cloneNode(true), ...pictureTexts()}, draw);
  return make("figure", place, make("figcaption", shownLegend, make("span.tools", reset,
    make("a", {href: `#${address}`, "aria-label": `Link to this chart: ${title}`, click: copyLink}, "Link"),
    make("button", {type: "button", "aria-label": `Save picture: ${title}`, click: save}, "Save picture"))));
}

// `about` only has the platform if the page has several, but a picture needs it anyway.
export const chartTitle = ({name, about, platform}) => [name.slice(0, 200), !about.includes(platform) && platform, about].filter(Boolean).join(", ");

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
