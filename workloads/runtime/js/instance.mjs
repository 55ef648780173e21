// Instantiates the runtime's WebAssembly modules. They are WASI reactors that need no system calls, so every imported call
// returns "not supported", and an exit becomes an exception.

const notSupported = 52;  // WASI's ENOSYS

/** @param {WebAssembly.Module} module */
export function importsFor(module) {
  /** @type {Record<string, WebAssembly.ModuleImports>} */
  const imports = {};
  for (const {module: namespace, name} of WebAssembly.Module.imports(module)) {
    /** @param {number} code */
    const throwOnExit = (code) => { throw new Error(`the module ended itself with code ${code}`); };
    (imports[namespace] ??= {})[name] = name === "proc_exit" ? throwOnExit : () => notSupported;
  }
  return imports;
}

// Returns the initialised exports of a new instance of `module`, or of `module` itself if it's already an instance.
/** @param {WebAssembly.Module | WebAssembly.Instance} module @returns {any} */
export function instantiate(module) {
  const instance = module instanceof WebAssembly.Instance ? module : new WebAssembly.Instance(module, importsFor(module));
  const exports = /** @type {any} */ (instance.exports);
  exports._initialize();
  return exports;
}

// Instantiates asynchronously, which browsers may require for a large module.
/** @param {WebAssembly.Module} module */
export const instanceOf = (module) => WebAssembly.instantiate(module, importsFor(module));

// Returns a stand-in for the exports of a closed object. Any access throws an error that names `owner`. Without this,
// calls on freed memory would appear to work.
/** @type {(owner: string) => any} */
export const closed = (owner) => new Proxy({}, {get() { throw new Error(`this ${owner} is closed`); }});
