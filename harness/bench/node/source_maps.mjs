// Maps a place in a bundle to its source, if the bundle has a source map next to it.
import {existsSync, readFileSync} from "node:fs";
import {SourceMap} from "node:module";
import {dirname, resolve} from "node:path";

/** @type {Map<string, SourceMap | null>} */
const maps = new Map();
const endOfLine = 2 ** 30;

/**
 * Returns the source's file and line. V8 doesn't tell the column of a running line, so the line's last statement counts.
 * @param {string} script @param {number} line from 1, or 0 if only the function is known @param {number} functionLine from 1
 * @returns {[string, number]}
 */
export function originalPlace(script, line, functionLine) {
  if (!maps.has(script)) maps.set(script, existsSync(`${script}.map`) ? new SourceMap(JSON.parse(readFileSync(`${script}.map`, "utf8"))) : null);
  const map = maps.get(script), entry = map?.findEntry((line || functionLine) - 1, endOfLine);
  if (!map || !entry || !("originalSource" in entry)) return [script, line];
  return [resolve(dirname(script), map.payload.sourceRoot ?? "", entry.originalSource), line === 0 ? 0 : entry.originalLine + 1];
}
