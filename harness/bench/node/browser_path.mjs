// Finds the browser for benchmarks and tests: the one that CHROMIUM names, or else the first on PATH. Also has its arguments.
import {existsSync} from "node:fs";
import {delimiter, join} from "node:path";

const programs = ["chromium", "chromium-browser", "google-chrome"];
// Chromium loads the pop-ups of its address bar even without a window, which keeps a core busy for three seconds. This list
// replaces Playwright's, so it also has the features that would use the network, and those that Playwright can't work with.
const unwantedFeatures = ["WebUIOmniboxPopup", "WebUIOmniboxAimPopup", "DialMediaRouteProvider", "GlobalMediaControls", "LensOverlay", "MediaRouter",
  "OptimizationHints", "Translate", "AvoidUnnecessaryBeforeUnloadCheckSync", "BoundaryEventDispatchTracksNodeRemoval", "DestroyProfileOnBrowserClose",
  "HttpsUpgrades", "PaintHolding", "RenderDocument", "ThirdPartyStoragePartitioning"];

export const browserArguments = [`--disable-features=${unwantedFeatures}`, ...(process.getuid?.() === 0 ? ["--no-sandbox"] : [])];

/** @returns {string | undefined} */
export function findBrowser() {
  const folders = (process.env.PATH ?? "").split(delimiter).filter(Boolean);
  const candidates = process.env.CHROMIUM ? [process.env.CHROMIUM] : programs.flatMap((name) => folders.map((folder) => join(folder, name)));
  return candidates.find((path) => existsSync(path));
}

/** @returns {string | false} why there's no browser, or false if there is one; tests use it as their option `skip` */
export function whyNoBrowser() {
  if (findBrowser()) return false;
  return `no browser ${process.env.CHROMIUM ? `at ${process.env.CHROMIUM}` : "on PATH"}: install chromium or set CHROMIUM`;
}
