// Instantiates the runtime's WebAssembly modules. They are WASI reactors that need no system calls, so every imported call
// returns "not supported", and an exit becomes an exception.

const notSupported = 52;  // WASI's ENOSYS

export function importsFor(module) {
  const imports = {};
  for (const {module: space, name} of WebAssembly.Module.imports(module)) {
    const end = (code) => { throw new Error(`the module ended itself with code ${code}`); };
    (imports[space] ??= {})[name] = name === "proc_exit" ? end : () => notSupported;
  }
  return imports;
}

// Returns the initialised exports of a new instance of `module`, or of `module` itself if it's already an instance.
/** @returns {any} */
export function instantiate(module) {
  const instance = module instanceof WebAssembly.Instance ? module : new WebAssembly.Instance(module, importsFor(module));
  const exports = /** @type {any} */ (instance.exports);
  exports._initialize();
  return exports;
}

// Instantiates asynchronously, which browsers may require for a large module.
export const instanceOf = (module) => WebAssembly.instantiate(module, importsFor(module));

// Replaces an instance's exports once its owner is closed, so that any access throws an error that names the owner. Otherwise,
// calls on freed memory would appear to work.
export const closed = (owner) => new Proxy({}, {get() { throw new Error(`this ${owner} is closed`); }});
