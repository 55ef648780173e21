// Typesets and sorts the numbers that the program has written as text. Never pass a name or a subject: they must stay as they were typed.

/** Uses a real minus sign, and keeps a number on one line with its % sign. @param {string} text */
export const typeset = (text) => text.replace(/(?<=^|[ (])-(?=\d)/g, "−").replace(/(?<=\d) %/g, "\u00a0%");

// These are the units and prefixes of harness/text/quantity.cpp.
const factors = new Map(Object.entries({ns: 1e-9, µs: 1e-6, us: 1e-6, ms: 1e-3, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30, k: 1e3, M: 1e6, G: 1e9}));

/**
 * Returns the first quantity of a text in its base unit, such as 9.2e-7 for "920 ns → 1.1 µs", or undefined if there's none.
 * @param {string} text
 */
export function quantityIn(text) {
  if (text === "from 0") return Infinity;
  if (text === "to 0") return -100;
  const [, digits, unit] = /^([-+]?\d[\d.]*(?:e[-+]?\d+)?)(?: (?:to|→) [-+]?[\d.]+)?\s?(x \w+|\p{L}*)/u.exec(text.replaceAll("−", "-")) ?? [];
  if (!digits) return undefined;
  // A very large change is written as a factor, and stands among percentages.
  if (/^x (slower|more)/.test(unit)) return 100 * (Number(digits) - 1);
  if (/^x (faster|less)/.test(unit)) return 100 * (1 / Number(digits) - 1);
  return Number(digits) * (factors.get(unit.replace(/(?<=^[kMG])B$/, "")) ?? 1);
}
