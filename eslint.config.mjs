// The rules for new JavaScript. scripts/lint.py decides which files are new.
import js from "@eslint/js";

const names = ["process", "console", "URL", "WebAssembly", "TextDecoder", "TextEncoder", "performance", "document", "window", "fetch", "Worker",
  "setTimeout", "clearTimeout", "setInterval", "clearInterval", "queueMicrotask", "structuredClone", "Buffer", "self", "crypto", "AbortController", "AbortSignal", "indexedDB", "IDBKeyRange", "setImmediate",
  "navigator", "location", "Response", "Blob", "DecompressionStream", "getComputedStyle", "requestAnimationFrame", "MessageChannel", "DOMException"];

export default [
  {...js.configs.recommended, languageOptions: {globals: Object.fromEntries(names.map((name) => [name, "readonly"]))}},
  // tsc knows all of the browser's names, so it's the one that finds undefined ones.
  {files: ["harness/report/app/*.js"], rules: {"no-undef": "off"}},
];
