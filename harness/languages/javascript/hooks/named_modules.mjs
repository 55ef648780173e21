// Makes a profiled program compile the copy of a WebAssembly module that has its functions' names (harness/profile/named_modules.h).
import {existsSync, readFileSync} from "node:fs";
import {createRequire} from "node:module";
import {join} from "node:path";

export function useNamedModules(folder) {
  const {createHash} = createRequire(import.meta.url)("node:crypto");  // Measured runs needn't load it.
  const withNames = (source) => {
    if (!ArrayBuffer.isView(source) && !(source instanceof ArrayBuffer)) return source;  // It's compiled already.
    const hash = createHash("sha256").update(ArrayBuffer.isView(source) ? source : new Uint8Array(source)).digest("hex");
    const copy = join(folder, hash + ".wasm");
    return existsSync(copy) ? readFileSync(copy) : source;
  };
  const handler = {
    apply: (compile, self, [source, ...rest]) => Reflect.apply(compile, self, [withNames(source), ...rest]),
    construct: (type, [source, ...rest], subtype) => Reflect.construct(type, [withNames(source), ...rest], subtype),
  };
  for (const name of ["compile", "instantiate", "Module"]) WebAssembly[name] = new Proxy(WebAssembly[name], handler);
}
