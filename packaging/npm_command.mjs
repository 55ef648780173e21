#!/usr/bin/env node
// `npx swarmperf`: starts the program, which is a separate package for each processor (npm.mjs). This file is JavaScript because
// Yarn starts every package's command with Node.
import {spawn} from "node:child_process";
import {createRequire} from "node:module";
import {constants} from "node:os";
import {dirname, join} from "node:path";
import {isatty} from "node:tty";

/**
 * @param {number} code
 * @param {string} message
 * @returns {never}
 */
function fail(code, message) {
  console.error(`swarmperf: ${message}`);
  process.exit(code);
}

/** @returns {string} */
function programPath() {
  const platform = `${process.platform}-${process.arch}`;
  if (!["linux-x64", "linux-arm64"].includes(platform)) {
    fail(126, `the command is for Linux on x86-64 and arm64, and this machine is ${platform}; the rest of the package works here`);
  }
  try {
    return join(dirname(createRequire(import.meta.url).resolve(`@swarmperf/${platform}/package.json`)), "bin/swarmperf");
  } catch {
    return fail(127, "the command's program is not installed. npm leaves it out without a network, and with --omit=optional. To add it: " +
      `npm install --save-dev @swarmperf/${platform}, or the file swarmperf-${platform}-*.tgz of the same release`);
  }
}

const program = programPath();
// Install the handlers before spawning, so that a signal can't leave the program running as an orphan.
// A terminal sends Ctrl-C to both processes, and the program must only get it once.
process.on("SIGINT", () => [0, 1, 2].some((stream) => isatty(stream)) || child.kill("SIGINT"));
process.on("SIGTERM", () => child.kill("SIGTERM"));
process.on("SIGHUP", () => child.kill("SIGHUP"));
const child = spawn(program, process.argv.slice(2), {stdio: "inherit"});
child.on("error", (error) => fail(126, `can't start ${program}: ${error.message}; install the package again`));
child.on("exit", (code, signal) => process.exit(signal ? 128 + constants.signals[signal] : code));
