// The benchmarks run in each of Vitest's pools. twice.mjs belongs to two projects.
const project = (name, pool, include, more = {}) => ({test: {name, pool, setupFiles: ["./setup.mjs"], benchmark: {include, ...more}}});

export default {test: {projects: [
  project("forks", "forks", ["forms.bench.ts"], {includeSource: ["source.mjs"]}),
  project("threads", "threads", ["twice.mjs"]),
  project("vm", "vmThreads", ["twice.mjs"]),
  project("vm forks", "vmForks", ["vm.mjs"]),
]}};
