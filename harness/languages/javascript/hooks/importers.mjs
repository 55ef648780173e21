// Finds the line that first imported each loaded module, from the modules' text. Node doesn't record that, and a loader hook would
// change the time of the imports.
import {dirname, resolve} from "node:path";

const specifierPattern = /\b(?:from|import|require)\s*\(?\s*["']([^"'\n]+)["']/g;
const endings = ["", ".js", ".cjs", ".mjs", ".ts", "/index.js", "/index.cjs", "/index.mjs"];

/** @param {string} path */
const packageOfPath = (path) => /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1];
/** @param {string} specifier */
const packageOfSpecifier = (specifier) => /^(?:@[^/]+\/)?[^/]+/.exec(specifier)?.[0];

// `modules` has each module's `id`, `path` and `lines`, in the order in which they were loaded. Returns a map from a module's id to
// the `id`, `path` and `line` of its importer. An importer is always loaded earlier, so the result has no cycles.
/** @param {{id: string | number, path: string, lines: string[]}[]} modules */
export function findImporters(modules) {
  const importers = new Map(), byPath = new Map(), byPackage = new Map();
  for (const {id, path, lines} of modules) {
    const importer = byPath.get(path) ?? byPackage.get(packageOfPath(path));
    if (importer) importers.set(id, importer);
    for (const [index, text] of lines.entries()) {
      if (!text.includes("'") && !text.includes('"') || /^\s*(\/\/|\/?\*)/.test(text)) continue;
      for (const [, specifier] of text.matchAll(specifierPattern)) {
        const isPath = /^[./]/.test(specifier), known = isPath ? byPath : byPackage;
        const keys = isPath ? endings.map((ending) => resolve(dirname(path), specifier) + ending) : [packageOfSpecifier(specifier)];
        for (const key of keys) if (key && !known.has(key)) known.set(key, {id, path, line: index + 1});
      }
    }
  }
  return importers;
}
