// The rules for new JavaScript. scripts/lint.py decides which files are new.
import js from "@eslint/js";

const names = ["process", "console", "URL", "WebAssembly", "TextDecoder", "TextEncoder", "performance", "document", "window", "fetch", "Worker",
  "setTimeout", "clearTimeout", "setInterval", "clearInterval", "queueMicrotask", "structuredClone", "Buffer", "self", "crypto", "AbortController", "AbortSignal", "indexedDB", "IDBKeyRange", "setImmediate",
  "navigator", "location", "Response", "Blob", "DecompressionStream", "getComputedStyle", "requestAnimationFrame", "MessageChannel", "DOMException"];

export default [
  {...js.configs.recommended, languageOptions: {globals: Object.fromEntries(names.map((name) => [name, "readonly"]))}},
  // These files share one scope. tsc sees all of them at once, so it's the one that finds undefined names.
  {
    files: ["harness/report/app/*.js"],
    languageOptions: {sourceType: "script"},
    rules: {"no-undef": "off", "no-redeclare": ["error", {builtinGlobals: false}], "no-unused-vars": ["error", {vars: "local"}]},
  },
];
