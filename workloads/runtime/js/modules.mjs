// The locations of the WebAssembly modules in this repository, after `scripts/build wasm`. scripts/package_npm writes a separate
// list for the package, with the hash of each file.
const builtModule = (name) => ({url: new URL(`../../../build/wasm/modules/${name}.wasm`, import.meta.url), integrity: ""});
const allVariants = (name) => ({relaxed: builtModule(`${name}_relaxed`), simd: builtModule(name), scalar: builtModule(`${name}_scalar`)});
// A module without multiply-adds gains nothing from relaxed SIMD.
const withoutRelaxed = (name) => ({...allVariants(name), relaxed: builtModule(name)});
const singleVariant = (name) => ({relaxed: builtModule(name), simd: builtModule(name), scalar: builtModule(name)});

export const modules = {
  neural: allVariants("neural"),
  daa: withoutRelaxed("daa"),
  mlp: allVariants("mlp"),
  coordination: allVariants("coordination"),
  crypto: withoutRelaxed("crypto"),
  economics: singleVariant("economics"),
};
