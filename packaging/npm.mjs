// Assembles the npm package: the scripts that its entry points need (bundle.mjs), the WebAssembly modules with their hashes in
// their names, and a package.json derived from the repository's. Prints the sizes.
//   node packaging/npm.mjs MODULES PACKAGE [TOOL PROGRAM]
// With --without-wasm instead of MODULES, functions that need a module reject with an error that explains how to get it.
// TOOL is the unpacked archive of a release, and makes `npx swarmperf` work. PROGRAM then becomes a separate package with only the
// program, which npm installs on machines that can run it. Neither the runtime nor a web page needs those 12 MB.
// If SWARMPERF_SOURCE_MAPS names a folder, it gets source maps for a package in node_modules, next to the repository's sources.
import {createHash} from "node:crypto";
import {chmodSync, cpSync, existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync} from "node:fs";
import {basename, dirname, join, normalize, resolve} from "node:path";
import {fileURLToPath} from "node:url";
import {brotliCompressSync, gzipSync} from "node:zlib";

import {bundleScripts} from "./bundle.mjs";
import {modules} from "../workloads/runtime/js/modules.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const source = join(root, "workloads/runtime/js");
const [modulesFolder, outFolder, tool, program] = process.argv.slice(2).map((path) => resolve(path));
const mapsFolder = process.env.SWARMPERF_SOURCE_MAPS;
const hasWasm = process.argv[2] !== "--without-wasm";
// The keys are values of e_machine in an ELF file's header, and `cpu` is Node's name for the processor.
const processors = {62: {cpu: "x64", name: "x86-64"}, 183: {cpu: "arm64", name: "arm64"}};
const programPackage = ({cpu}) => `@swarmperf/linux-${cpu}`;
const gitInstallPrefix = "./build/npm/swarmperf/";  // the prefix that package.json uses for installations from git

function writeModules() {
  const variants = {};
  const sizes = new Map();  // keyed by file, because several variants may share one
  const compressed = {};
  for (const [name, files] of Object.entries(hasWasm ? modules : {})) {
    variants[name] = {};
    for (const [variant, {url}] of Object.entries(files)) {
      const content = readFileSync(join(modulesFolder, basename(url.pathname)));
      const hash = createHash("sha256").update(content);
      const file = `${basename(url.pathname, ".wasm")}.${hash.copy().digest("hex").slice(0, 8)}.wasm`;
      writeFileSync(join(outFolder, "wasm", file), content);
      variants[name][variant] = {file, integrity: `sha256-${hash.digest("base64")}`};
      sizes.set(file, content.length);
      if (variant === "simd") compressed[name] = {gzip: gzipSync(content, {level: 9}).length, brotli: brotliCompressSync(content).length};
    }
  }
  // Bundlers only copy assets that are referenced in exactly this form.
  const entry = ({file, integrity}) => `{url: new URL("./wasm/${file}", import.meta.url), integrity: "${integrity}"}`;
  const lines = Object.entries(variants).map(([name, files]) =>
    `  ${name}: {\n${Object.entries(files).map(([variant, file]) => `    ${variant}: ${entry(file)},\n`).join("")}  },\n`);
  const text = `// A file whose content changes has another name, so servers may let it be kept for ever.\nexport const modules = {\n${lines.join("")}};\n`;
  return {text, bytes: [...sizes.values()].reduce((sum, size) => sum + size, 0), compressed};
}

// npm only accepts a package from a workflow if the package names the workflow's repository.
const project = process.env.SWARMPERF_PROJECT;
const repository = project && {repository: {type: "git", url: `git+${project}.git`}};

function writePackage(folder, description) {
  writeFileSync(join(folder, "package.json"), `${JSON.stringify({...description, ...repository}, null, 2)}\n`);
  cpSync(join(root, "LICENSE"), join(folder, "LICENSE"));
}

function packProgram({version, license}) {
  cpSync(tool, program, {recursive: true});
  const processor = processors[readFileSync(join(tool, "libexec/swarmperf/swarmperf")).readUInt16LE(18)];
  if (!processor) throw new Error(`the program in ${tool} is neither for x86-64 nor for arm64`);
  const description = `The program of swarmperf for Linux on ${processor.name}`;
  writeFileSync(join(program, "README.md"), `${description}. npm installs it together with the package swarmperf.\n`);
  // Without preferUnplugged, Yarn may keep the package in a zip file, from which no program can start.
  writePackage(program, {name: programPackage(processor), version, license, description, os: ["linux"], cpu: [processor.cpu], preferUnplugged: true});
  const command = join(outFolder, "command.mjs");
  cpSync(join(root, "packaging/npm_command.mjs"), command);
  chmodSync(command, 0o755);
}

for (const folder of [outFolder, program]) {
  if (!folder || !existsSync(folder) || readdirSync(folder).length === 0) continue;
  console.error(`npm.mjs: ${folder} isn't empty; name a new folder`);
  process.exit(2);
}
mkdirSync(join(outFolder, "wasm"), {recursive: true});
const {version, description, license, type, engines, exports} = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const packageExports = JSON.parse(JSON.stringify(exports).replaceAll(gitInstallPrefix, "./"));
const entries = Object.values(packageExports).flatMap((conditions) => Object.values(conditions)).map((path) => normalize(path));
const {text, bytes, compressed} = writeModules();
for (const [name, bundle] of await bundleScripts(root, entries.filter((path) => path.endsWith(".mjs")), text)) {
  mkdirSync(join(outFolder, dirname(name)), {recursive: true});
  writeFileSync(join(outFolder, name), bundle.text);
  // The benchmarks, whose profiles need the maps, only load the scripts of the top folder.
  if (!mapsFolder || dirname(name) !== ".") continue;
  writeFileSync(join(mapsFolder, `${name}.map`), JSON.stringify({...JSON.parse(bundle.sourceMap), sourceRoot: "../../"}));
}
for (const name of entries.filter((name) => name.endsWith(".d.ts"))) cpSync(join(source, name), join(outFolder, name));
const manual = readFileSync(join(source, "README.md"), "utf8");
writeFileSync(join(outFolder, "README.md"), tool ? `${readFileSync(join(root, "packaging/npm_tool.md"), "utf8")}\n${manual.replace(/^# /, "## ")}` : manual);
if (tool) packProgram({version, license});
cpSync(join(source, "example"), join(outFolder, "example"), {recursive: true});
cpSync(join(root, "docs/examples/digits"), join(outFolder, "example"), {recursive: true});  // the images, and their attribution
const optionalDependencies = Object.fromEntries(Object.values(processors).map((processor) => [programPackage(processor), version]));
writePackage(outFolder, {
  name: "swarmperf", version, description, license, type, engines, exports: packageExports,
  ...(tool && {bin: {swarmperf: "command.mjs"}, optionalDependencies}), sideEffects: ["./worker.mjs", "./node_worker.mjs"],
  keywords: ["webassembly", "simd", "neural-network", "agents", ...(tool ? ["benchmark", "performance", "regression"] : [])],
});
const kilobytes = (count) => `${(count / 1000).toFixed(1)} kB`;
console.log(`modules: ${kilobytes(bytes)} in all variants`);
for (const [name, {gzip, brotli}] of Object.entries(compressed)) console.log(`  ${name}.wasm: ${kilobytes(gzip)} by gzip, ${kilobytes(brotli)} by brotli`);
