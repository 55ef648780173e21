// The locations of the WebAssembly modules in this repository, after `scripts/build wasm`. scripts/package_npm writes a separate
// list for the package, with the hash of each file.
const built = (name) => ({url: new URL(`../../../build/wasm/modules/${name}.wasm`, import.meta.url), integrity: ""});
const each = (name) => ({relaxed: built(`${name}_relaxed`), simd: built(name), scalar: built(`${name}_scalar`)});
// A module without multiply-adds gains nothing from relaxed SIMD.
const unfused = (name) => ({...each(name), relaxed: built(name)});
const plain = (name) => ({relaxed: built(name), simd: built(name), scalar: built(name)});

export const modules = {
  neural: each("neural"),
  daa: unfused("daa"),
  mlp: each("mlp"),
  coordination: each("coordination"),
  crypto: unfused("crypto"),
  economics: plain("economics"),
};
