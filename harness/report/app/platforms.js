// Gives each family of platforms, such as native/avx2 and native/avx512, the same colour in every chart and every report.
import {make} from "./elements.js";

const platformColours = new Map([["native", "native"], ["node", "node"], ["chromium", "browser"]]);
export const platformColour = (platform = "") => platformColours.get(platform.split("/")[0]) || "ink";
export const platformClass = (platform) => `platform.${platformColour(platform)}`;

// Returns a dash pattern for each line. Lines with the same key get the same pattern. By default, lines of the same colour get different patterns.
export function lineDashes(lines, keys = lines.map(({platform}, i) => lines.slice(0, i).filter((other) => platformColour(other.platform) === platformColour(platform)).length)) {
  const patterns = [[], [6, 4], [2, 3], [10, 3, 2, 3]], distinct = [...new Set(keys)];
  return keys.map((key) => patterns[distinct.indexOf(key) % patterns.length]);
}

// Builds a legend from pairs of a small drawing and its meaning.
export const chartLegend = (entries) => make("span.keys-of-chart", entries.filter(Boolean).map(([drawing, words]) =>
  make("span", drawing && make("svg", {width: 18, height: 10, "aria-hidden": "true"}, drawing), words)));
