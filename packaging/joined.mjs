// Joins scripts into one file for each entry point, so that a page requests three files instead of twelve. Building the package
// needs no bundler, because the runtime's scripts use only named imports, and export only their own declarations.
import {readFileSync} from "node:fs";
import {join} from "node:path";

const staticImport = /^import \{([^}]*)\} from "\.\/([\w.]+)\.mjs";\n/gm;
// JSDoc names a type as import("./file.mjs").Type, which loads nothing.
const dynamicImport = /\b(?:import|URL)\((?:\/\*.*?\*\/ *)?"\.\/([\w.]+)\.mjs"(?!\)\.[A-Z])/g;
const typeImport = /\bimport\("\.\/[\w.]+\.m?js"\)\.(?=[A-Z])/g;
const builtInImport = /^import \{([^}]*)\} from "(node:[\w/]+)";\n/gm;
const declaration = /^export ((?:async )?function|class|const) (\w+)/gm;

const libraryName = (name) => `library_${name.replaceAll("-", "_")}`;

// Throws if a script has an import or export that can't be joined.
function assertJoinable(name, text) {
  const unsupported = text.match(/^(import .* from ["'](?!node:)|import ["']|export (\*|default|\{)).*/m);
  if (unsupported) throw new Error(`${name}.mjs: cannot join scripts with: ${unsupported[0]}`);
}

// Rewrites a script's imports to refer to the scripts that precede it in the joined file.
const rewriteImports = (text) => text.replace(staticImport, (_, names, from) => `const {${names.replaceAll(" as ", ": ")}} = $${from};\n`);

// Puts a script into a function that returns its exports. An import can't be in a function, so those of Node's modules go before it.
function wrapped(name, body, exported) {
  const imports = [];
  const inner = body.replace(/^export /gm, "").replace(builtInImport, (_, names, from) => {
    const namespace = `$${name}$${imports.length}`;
    imports.push(`import * as ${namespace} from "${from}";\n`);
    return `const {${names.replaceAll(" as ", ": ")}} = ${namespace};\n`;
  });
  return `${imports.join("")}const $${name} = (() => {\n${inner}\nreturn {${exported.join(", ")}};\n})();\n`;
}

// Converts a library's scripts to the runtime's style, for the `replaced` argument of joinedScripts(). The scripts are found by following imports,
// starting from `names`.
export function libraryScripts(folder, names) {
  const scripts = {}, pending = new Set(names);
  for (const name of pending) {
    scripts[libraryName(name)] = readFileSync(join(folder, `${name}.js`), "utf8")
      .replace(/^import \{ (.*) \} from '\.\/([\w-]+)\.js';$/gm, (_, imported, from) => {
        pending.add(from);
        return `import {${imported}} from "./${libraryName(from)}.mjs";`;
      })
      .replace(/^\/\/# sourceMappingURL=.*/m, "");
  }
  return scripts;
}

// `replaced` holds texts to use instead of files. Returns the text of each joined script, keyed by its name without the extension.
export function joinedScripts(folder, roots, replaced = {}) {
  const read = (name) => replaced[name] ?? readFileSync(join(folder, `${name}.mjs`), "utf8");
  const results = new Map();
  const pending = [...roots];
  for (const root of pending) {
    if (results.has(root)) continue;
    const parts = new Map();
    const addScript = (name) => {
      if (parts.has(name)) return;
      const text = read(name);
      for (const [, , next] of text.matchAll(staticImport)) addScript(next);
      for (const [, next] of text.matchAll(dynamicImport)) pending.push(next);
      const body = rewriteImports(text).replace(typeImport, "");  // The package lacks most of those files, and has its types in *.d.ts.
      assertJoinable(name, body);
      const names = [...text.matchAll(declaration)].map(([, , declared]) => declared);
      parts.set(name, name === root ? body : wrapped(name, body, names));
    };
    addScript(root);
    results.set(root, [...parts.values()].join("\n"));
  }
  return results;
}
