// Makes imports about as cheap in Vitest as they are in Node or in a bundle.
//
// Vitest turns a module into a function, and each use of an import into a property access: `__vite_ssr_import_0__.name`. That
// property is a getter of an object in V8's dictionary mode, or it's behind a proxy, so V8 can't inline it. Moving a small helper
// to another module would look like a large slowdown.
import {createRequire} from "node:module";
import {isProxy} from "node:util/types";
import vm from "node:vm";

/** @typedef {Record<string, any>} Exports */
/** @typedef {(code: string) => any} Evaluate runs code in a module's context, since V8 doesn't inline across contexts */

const moduleHead = /^'use strict';async \(([^)]*\b__vite_ssr_exports__\b[^)]*)\)=>\{\{/;
const staticImport = /(?:\b(__vite_ssr_import_\d+__) = )?await __vite_ssr_import__\(/g;
const identifier = String.raw`[\p{ID_Continue}$]+`;
const declaration = String.raw`\b(const|class|function|let|var)[\s*]+(${identifier})`;
const assignment = String.raw`(?<![.\p{ID_Continue}$])(${identifier})\s*(?:[|&?]{2})?=(?![=>])`;
const binding = new RegExp(`${declaration}|${assignment}`, "gu");
const getterBody = new RegExp(String.raw`\breturn (${identifier})(?:\.(${identifier}))?\s*\}`, "u");
const guardedRead = new RegExp(String.raw`(?<=\btry \{ return )${identifier}(?= \} catch \{\})`, "gu");

const settled = new WeakSet();  // the exports of the modules that have run
/** @type {(() => void)[] | undefined} Each turns a re-exported constant back into a getter. It's unset once a module uses spies. */
let getterRestorers = [];
let currentScope = {};  // Some pools run each file in a new context, which has no spies yet.
let generatedScripts = 0;

/**
 * Returns the names that are declared as a constant, a class or a function, and nowhere as a variable or with another value.
 * @param {string} source
 */
function constantsIn(source) {
  const constants = new Set(), variables = new Set();
  for (const [, keyword = "let", declared, assigned] of source.matchAll(binding)) {
    (keyword === "let" || keyword === "var" ? variables : constants).add(declared ?? assigned);
  }
  for (const name of variables) constants.delete(name);
  return constants;
}

/**
 * V8 gives an object a fixed layout when a loop lists the keys of another one that inherits from it.
 * @param {object} object
 */
function leaveDictionaryMode(object) {
  for (const key in Object.create(object)) void key;
}

/**
 * Defines getters that each have code of their own, because V8 gives up on code that reads many objects. It would also share the
 * code of equal scripts, so each has a number.
 * @param {Exports} object
 * @param {string[]} names
 * @param {(key: string) => string} expression reads the key from `a` and `b`
 * @param {unknown[]} sources the values of `a` and `b`
 * @param {Evaluate} evaluate
 */
function defineGetters(object, names, expression, sources, evaluate) {
  const code = `(a, b) => [${names.map((name) => `() => ${expression(JSON.stringify(name))}`)}] // ${++generatedScripts}`;
  const getters = evaluate(code)(...sources);
  names.forEach((name, i) => Object.defineProperty(object, name, {enumerable: true, configurable: true, get: getters[i]}));
}

/**
 * Replaces the getter of a re-export by its value, if that's a constant in the module that it comes from.
 * @param {Exports} exports
 * @param {string} name
 * @param {Exports} origin
 * @param {string} originalName
 */
function inlineReExport(exports, name, origin, originalName) {
  if (!getterRestorers || !settled.has(origin) || Object.getOwnPropertyDescriptor(origin, originalName)?.get) return;
  const {get} = /** @type {PropertyDescriptor} */ (Object.getOwnPropertyDescriptor(exports, name));
  getterRestorers.push(() => leaveDictionaryMode(Object.defineProperty(exports, name, {get})));
  Object.defineProperty(exports, name, {value: origin[originalName]});
}

// vi.spyOn() replaces even a constant, and a module that re-exports it has to follow.
function allowSpies() {
  for (const restore of getterRestorers ?? []) restore();
  getterRestorers = undefined;
}

/**
 * Replaces the getters of constants by their values. The others stay, so that importers see each assignment.
 * @param {Exports} exports
 * @param {string} source
 * @param {Map<string | undefined, Exports>} imports by the variables that hold them
 * @param {Map<string, () => unknown>} plainGetters see withPlainGetters()
 */
function inlineConstants(exports, source, imports, plainGetters) {
  const constants = constantsIn(source);
  for (const [name, {get}] of Object.entries(Object.getOwnPropertyDescriptors(exports))) {
    const [, variable, property] = getterBody.exec(String(get)) ?? [], origin = imports.get(variable);
    if (property) {
      if (origin) inlineReExport(exports, name, origin, property);
    } else if (constants.has(variable)) {
      Object.defineProperty(exports, name, {value: exports[name]});
    } else if (plainGetters.has(variable)) {
      Object.defineProperty(exports, name, {get: plainGetters.get(variable)});
    }
  }
  leaveDictionaryMode(exports);
  settled.add(exports);
}

/**
 * Only the inspector can look behind a proxy.
 * @param {object} proxy
 * @returns {Exports}
 */
function targetOf(proxy) {
  const session = new (createRequire(import.meta.url)("node:inspector").Session)(), scope = /** @type {any} */ (globalThis);
  const post = (/** @type {string} */ method, /** @type {object} */ parameters) => {
    let response = /** @type {any} */ (undefined);
    session.post(`Runtime.${method}`, parameters, (/** @type {unknown} */ _, /** @type {unknown} */ result) => void (response = result));
    return response;
  };
  scope.swarmperfInspected = proxy;
  session.connect();
  const {internalProperties} = post("getProperties", {objectId: post("evaluate", {expression: "swarmperfInspected"}).result.objectId});
  const {objectId} = internalProperties.find((/** @type {{name: string}} */ {name}) => name === "[[Target]]").value;
  post("callFunctionOn", {objectId, functionDeclaration: "function () { swarmperfInspected = this; }"});
  session.disconnect();
  const target = scope.swarmperfInspected;
  delete scope.swarmperfInspected;
  return target;
}

/**
 * An installed package with a default export, such as any CommonJS package, is behind a proxy that reads a name from the module,
 * or else from its default export. Returns an object that does the same for these names.
 * @param {Exports} proxy
 * @param {string[]} names
 * @param {Evaluate} evaluate
 */
function withoutProxy(proxy, names, evaluate) {
  const target = targetOf(proxy), view = Object.create(null), fallback = "default" in proxy ? proxy.default : undefined;
  const isInFallback = (/** @type {string} */ name) => !(name in target) && Object(fallback) === fallback && name in fallback;
  defineGetters(view, names.filter((name) => !isInFallback(name)), (key) => `a[${key}] ?? b[${key}]`, [target, proxy], evaluate);
  defineGetters(view, names.filter(isInFallback), (key) => `a[${key}]`, [fallback], evaluate);
  if (fallback !== undefined && fallback !== target.default) Object.defineProperty(view, "default", {value: fallback});
  leaveDictionaryMode(view);
  return view;
}

/**
 * Returns the properties that a module reads from an import, or nothing if it uses the object itself, as in vi.spyOn().
 * @param {string} source
 * @param {string} variable
 */
function namesReadFrom(source, variable) {
  const [, ...uses] = [...source.matchAll(new RegExp(String.raw`\b${variable}(?:\.(${identifier}))?`, "gu"))].map(([, name]) => name);
  return uses.every(Boolean) ? [...new Set(uses)] : [];
}

/**
 * Vite's getters catch the error of a variable that isn't initialised yet, which keeps V8 from optimising a loop around them. This
 * lets the module return getters without that, from a new last line, so that no position changes.
 * @param {string} source
 */
function withPlainGetters(source) {
  const entries = (source.match(guardedRead) ?? []).map((name) => `["${name}", () => ${name}]`);
  return source.replace(/\}\}$/, () => `;return [${entries}]}}`);
}

/**
 * @param {(...given: unknown[]) => Promise<[string, () => unknown][]>} run the function that Vitest made of a module
 * @param {string} source
 * @param {Evaluate} evaluate
 */
function withFastImports(run, source, evaluate) {
  const parameters = moduleHead.exec(source)?.[1].split(",") ?? [];
  return async (/** @type {any[]} */ ...given) => {
    const context = Object.fromEntries(parameters.map((name, i) => [name, given[i]]));
    const {__vite_ssr_exports__: exports, __vite_ssr_import__: load, __vite_ssr_exportAll__: exportAll} = context;
    const variables = [...source.matchAll(staticImport)].map(([, variable]) => variable), imports = new Map();
    const scope = evaluate("globalThis");
    if (scope !== currentScope) [currentScope, getterRestorers] = [scope, []];
    if (/\bspyOn\b/.test(source)) allowSpies();
    context.__vite_ssr_import__ = async (/** @type {unknown[]} */ ...request) => {
      const variable = variables.shift(), imported = await load(...request);
      const names = variable && isProxy(imported) && process.features.inspector ? namesReadFrom(source, variable) : [];
      imports.set(variable, imported);
      return names.length > 0 ? withoutProxy(imported, names, evaluate) : imported;
    };
    // Vitest 5 would count the calls of each getter.
    context.__vite_ssr_exportName__ = (/** @type {string} */ name, /** @type {() => unknown} */ get) =>
      Object.defineProperty(exports, name, {enumerable: true, configurable: true, get});
    context.__vite_ssr_exportAll__ = (/** @type {Exports} */ other) => {
      const own = new Set(Object.keys(exports));
      exportAll(other);
      const added = Object.keys(exports).filter((name) => !own.has(name));
      defineGetters(exports, added, (key) => `a[${key}]`, [other], evaluate);
      for (const name of added) inlineReExport(exports, name, other, name);
    };
    const plainGetters = await run(...parameters.map((name) => context[name]));
    inlineConstants(exports, source, imports, new Map(Array.isArray(plainGetters) ? plainGetters : []));
  };
}

// Each version and pool of Vitest compiles its modules in one of these three ways.
export function observeImports() {
  const internal = /** @type {any} */ (vm), {Script, runInContext, runInThisContext} = internal;
  const compile = (/** @type {string} */ source, /** @type {(code: string, options?: object) => any} */ run) => moduleHead.test(source)
    ? withFastImports(run(withPlainGetters(source)), source, (code) => run(code, {filename: import.meta.url})) : run(source);
  internal.runInThisContext = (/** @type {string} */ source, /** @type {object} */ own) =>
    compile(source, (code, options = own) => runInThisContext(code, options));
  internal.runInContext = (/** @type {string} */ source, /** @type {object} */ context, /** @type {object} */ own) =>
    compile(source, (code, options = own) => runInContext(code, context, options));
  internal.Script = class extends Script {
    constructor(/** @type {string} */ source, /** @type {object} */ options) {
      super(source, options);
      if (moduleHead.test(source)) this.runInContext = (/** @type {object} */ context) => internal.runInContext(source, context, options);
    }
  };
}
