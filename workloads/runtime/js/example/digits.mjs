// Loads the page's training images. Each line of digits.csv.gz has 8 x 8 pixels from 0 to 16, and then the digit.

export const pixels = 64;
const testImageCount = 357;

/** @param {URL} url */
async function fetchText(url) {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url.href}: the server answered ${response.status}`);
  const bytes = new Uint8Array(await response.arrayBuffer());
  // Some servers send a .gz file as a compressed .csv, which the browser decompresses itself.
  if (bytes[0] !== 0x1f) return new TextDecoder().decode(bytes);
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"))).text();
}

/** @param {number[][]} rows */
const toDataset = (rows) => ({
  count: rows.length,
  x: Float32Array.from(rows.flatMap((row) => row.slice(0, pixels).map((value) => value / 16))),
  labels: Uint32Array.from(rows.map((row) => row[pixels])),
});

// Returns the training and test sets as {learn, test}, each {count, x, labels}.
export async function digits() {
  const text = await fetchText(new URL("digits.csv.gz", import.meta.url));
  const rows = text.trim().split("\n").map((line) => line.split(",").map(Number));
  return {test: toDataset(rows.slice(0, testImageCount)), learn: toDataset(rows.slice(testImageCount))};
}

// Preprocesses a drawing in the same way as the training images: scales the digit's bounding box to 32 x 32 points, and counts the ink
// in each block of 4 x 4. Returns null for an empty drawing.
/** @param {HTMLCanvasElement} canvas */
export function pixelsOf(canvas) {
  const size = canvas.width;
  const {data} = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d")).getImageData(0, 0, size, size);
  /** @param {number} x @param {number} y */
  const isInk = (x, y) => x >= 0 && y >= 0 && x < size && y < size && data[4 * (y * size + x)] > 127;
  let [left, top, right, bottom] = [size, size, -1, -1];
  for (let y = 0; y < size; ++y) {
    for (let x = 0; x < size; ++x) {
      if (isInk(x, y)) [left, top, right, bottom] = [Math.min(left, x), Math.min(top, y), Math.max(right, x), Math.max(bottom, y)];
    }
  }
  if (right < 0) return null;
  const [width, height] = [Math.max(right - left + 1, (bottom - top + 1) / 2), bottom - top + 1];  // keeps the digit 1 narrow
  const startX = (left + right + 1 - width) / 2;
  const result = new Float32Array(pixels);
  for (let y = 0; y < 32; ++y) {
    for (let x = 0; x < 32; ++x) {
      if (isInk(Math.floor(startX + (x + 0.5) * width / 32), Math.floor(top + (y + 0.5) * height / 32))) result[8 * (y >> 2) + (x >> 2)] += 1 / 16;
    }
  }
  return result;
}
