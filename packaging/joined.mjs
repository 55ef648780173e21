// Scripts joined into one file for each that is loaded by itself, so that a page has to ask its server for three files and not
// for twelve. No bundler is needed to build the package: the runtime's scripts import by name, and export what they declare.
import {readFileSync} from "node:fs";
import {join} from "node:path";

const staticImport = /^import \{([^}]*)\} from "\.\/([\w.]+)\.mjs";\n/gm;
const dynamicImport = /\b(?:import|URL)\((?:\/\*.*?\*\/ *)?"\.\/([\w.]+)\.mjs"/g;
const declaration = /^export ((?:async )?function|class|const) (\w+)/gm;

const libraryName = (name) => `library_${name.replaceAll("-", "_")}`;

// Throws where a script has a form that would get lost.
function assertKnown(name, text) {
  const left = text.match(/^(import .* from ["'](?!node:)|import ["']|export (\*|default|\{)).*/m);
  if (left) throw new Error(`${name}.mjs: cannot join scripts with: ${left[0]}`);
}

// A script's text with the names that it imports taken from the scripts that stand before it.
const linked = (text) => text.replace(staticImport, (_, names, from) => `const {${names.replaceAll(" as ", ": ")}} = $${from};\n`);

// Returns the scripts of a library in the form of the runtime's own, for `replaced`. They're found by their imports, starting from `names`.
export function libraryScripts(folder, names) {
  const scripts = {}, wanted = new Set(names);
  for (const name of wanted) {
    scripts[libraryName(name)] = readFileSync(join(folder, `${name}.js`), "utf8")
      .replace(/^import \{ (.*) \} from '\.\/([\w-]+)\.js';$/gm, (_, imported, from) => {
        wanted.add(from);
        return `import {${imported}} from "./${libraryName(from)}.mjs";`;
      })
      .replace(/^\/\/# sourceMappingURL=.*/m, "");
  }
  return scripts;
}

// `replaced`: texts that stand in the place of files. Returns the text of each joined script by its name, without ending.
export function joinedScripts(folder, roots, replaced = {}) {
  const read = (name) => replaced[name] ?? readFileSync(join(folder, `${name}.mjs`), "utf8");
  const results = new Map();
  const wanted = [...roots];
  for (const root of wanted) {
    if (results.has(root)) continue;
    const parts = new Map();
    const take = (name) => {
      if (parts.has(name)) return;
      const text = read(name);
      for (const [, , next] of text.matchAll(staticImport)) take(next);
      for (const [, next] of text.matchAll(dynamicImport)) wanted.push(next);
      const body = linked(text);
      assertKnown(name, body);
      const names = [...text.matchAll(declaration)].map(([, , declared]) => declared);
      parts.set(name, name === root ? body : `const $${name} = (() => {\n${body.replace(/^export /gm, "")}\nreturn {${names.join(", ")}};\n})();\n`);
    };
    take(root);
    results.set(root, [...parts.values()].join("\n"));
  }
  return results;
}
