// Bundles the runtime's scripts with esbuild, into one file for each entry point and for each script that's loaded on demand. A page
// then requests three files instead of twelve. The bundles share no chunks, because each chunk would be one more request.
import {readFileSync} from "node:fs";
import {basename, dirname, join} from "node:path";

import {build} from "esbuild";

const sourceFolder = "workloads/runtime/js";
// esbuild doesn't follow the URL of a worker's script, so we look for the scripts that a bundle loads in its text.
const loadedScript = /\b(?:import|URL)\("\.\/(\w+\.mjs)"/g;
// esbuild keeps some JSDoc, which names types by their files. The package lacks those files, and has its types in *.d.ts.
const typeImport = /\bimport\("\.\/[\w.]+\.m?js"\)\.(?=[A-Z])/g;

/** @param {string} moduleList replaces the text of modules.mjs @returns {import("esbuild").Plugin} */
const runtimePlugin = (moduleList) => ({
  name: "swarmperf",
  setup({onResolve, onLoad}) {
    onResolve({filter: /^\.\//}, ({kind, path}) => (kind === "dynamic-import" ? {path, external: true} : undefined));
    onLoad({filter: /\/runtime\/js\/modules\.mjs$/}, () => ({contents: moduleList}));
    onLoad({filter: /\/runtime\/js\/\w+\.mjs$/}, ({path}) => ({contents: readFileSync(path, "utf8").replace(typeImport, "")}));
  },
});

/**
 * Returns the text and the source map of each bundle, by its path in the package. A map names its sources by their paths in the repository.
 * @param {string} root the repository @param {string[]} entryPoints paths in the package @param {string} moduleList the package's modules.mjs
 */
export async function bundleScripts(root, entryPoints, moduleList) {
  const validatorLicense = `/*!\n${readFileSync(join(root, "packaging/validator_license.txt"), "utf8")}*/\n`;
  /** @type {Map<string, {text: string, sourceMap: string}>} */
  const bundles = new Map();
  const pending = new Set(entryPoints);
  for (const file of pending) {
    const name = basename(file);
    const {outputFiles, metafile} = await build({
      absWorkingDir: root, entryPoints: [join(sourceFolder, name)], outfile: name, write: false, metafile: true, plugins: [runtimePlugin(moduleList)],
      bundle: true, format: "esm", platform: "neutral", external: ["node:*"], preserveSymlinks: true, sourcemap: "external", sourcesContent: false,
    });
    const outputs = Object.fromEntries(outputFiles.map(({path, text}) => [basename(path), text]));
    // The schema validator is bundled, too, so that the package installs without a network, and pages need no import map.
    const hasValidator = Object.keys(metafile.inputs).some((path) => path.includes("@cfworker/json-schema"));
    bundles.set(file, {text: outputs[name] + (hasValidator ? validatorLicense : ""), sourceMap: outputs[`${name}.map`]});
    for (const [, loaded] of outputs[name].matchAll(loadedScript)) pending.add(join(dirname(file), loaded));
  }
  return bundles;
}
