// Makes a profiled program load the copy of a WebAssembly module that has its functions' names (harness/layouts/module_links.h).
import {existsSync, readFileSync} from "node:fs";
import nodeModule from "node:module";
import {join} from "node:path";

/** @param {string} folder */
export function useNamedModules(folder) {
  const {createHash} = nodeModule.createRequire(import.meta.url)("node:crypto");  // Measured runs needn't load it.
  /** @param {unknown} source */
  const hashOf = (source) => createHash("sha256").update(source instanceof ArrayBuffer ? new Uint8Array(source) : source).digest("hex");
  const usableFolders = [folder];
  nodeModule.registerHooks?.({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context), ofScript = loaded.source ? join(folder, hashOf(loaded.source)) : undefined;
      if (ofScript === undefined || !existsSync(ofScript)) return loaded;
      usableFolders.push(ofScript);
      return {...loaded, source: readFileSync(join(ofScript, "script"), "utf8")};
    },
  });
  /** @param {unknown} source */
  const withNames = (source) => {
    if (!ArrayBuffer.isView(source) && !(source instanceof ArrayBuffer)) return source;  // It's compiled already.
    const name = hashOf(source) + ".wasm", copy = usableFolders.map((one) => join(one, name)).find(existsSync);
    return copy === undefined ? source : readFileSync(copy);
  };
  /** @type {ProxyHandler<any>} */
  const handler = {
    apply: (compile, self, [source, ...rest]) => Reflect.apply(compile, self, [withNames(source), ...rest]),
    construct: (type, [source, ...rest], subtype) => Reflect.construct(type, [withNames(source), ...rest], subtype),
  };
  const api = /** @type {any} */ (globalThis).WebAssembly;
  for (const name of ["compile", "instantiate", "Module"]) api[name] = new Proxy(api[name], handler);
}
