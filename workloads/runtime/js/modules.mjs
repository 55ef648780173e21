// The locations of the WebAssembly modules in this repository, after `scripts/build wasm`. scripts/package_npm writes a separate
// list for the package, with the hash of each file.
/** @param {string} name */
const builtModule = (name) => ({url: new URL(`../../../build/wasm/modules/${name}.wasm`, import.meta.url), integrity: ""});
/** @param {string} name */
const allVariants = (name) => ({relaxed: builtModule(`${name}_relaxed`), simd: builtModule(name), scalar: builtModule(`${name}_scalar`)});
// A module without multiply-adds gains nothing from relaxed SIMD.
/** @param {string} name */
const withoutRelaxed = (name) => ({...allVariants(name), relaxed: builtModule(name)});
/** @param {string} name */
const singleVariant = (name) => ({relaxed: builtModule(name), simd: builtModule(name), scalar: builtModule(name)});

/** @type {Record<string, ReturnType<typeof allVariants>>} */
export const modules = {
  neural: allVariants("neural"),
  daa: withoutRelaxed("daa"),
  mlp: allVariants("mlp"),
  coordination: allVariants("coordination"),
  crypto: withoutRelaxed("crypto"),
  economics: singleVariant("economics"),
};
