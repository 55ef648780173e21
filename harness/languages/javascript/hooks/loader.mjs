// Wraps each tool that is an ES module in a module with the same exports, which hooks the tool before the project's code
// gets it. This runs in the project's thread, or in a separate one in older versions of Node.

// A package may also be a folder of the project that node_modules links to, so only the end of its path is known.
const originalSuffix = "?observed-by-swarmperf";
export const tinybenchFile = /\/tinybench\/dist\/index\.m?js$/;
const tools = [
  {file: tinybenchFile, observer: "tinybench.mjs", name: "observeTinybench", replaced: ""},
  {file: /\/mitata\/src\/main\.mjs$/, observer: "mitata.mjs", name: "observeMitata",
    replaced: "export const {bench, group, measure, run} ="},
];

export function load(url, context, next) {
  const tool = tools.find(({file}) => file.test(url));
  if (!tool) return next(url, context);
  const real = JSON.stringify(url + originalSuffix), observer = JSON.stringify(String(new URL(tool.observer, import.meta.url)));
  const source = `import * as tool from ${real};
    import {${tool.name}} from ${observer};
    export * from ${real};
    ${tool.replaced} ${tool.name}(tool);`;
  return {format: "module", source, shortCircuit: true};
}
