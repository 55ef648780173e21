// Passes the options that node_options.h explains to every Node process of a suite. By itself, Node passes them on to its
// threads, but only to some of its child processes.
import {ChildProcess} from "node:child_process";

const internal = /** @type {any} */ (ChildProcess.prototype);

export function passOnOptions(options) {
  // Tools pass this process's options to a Worker, which would reject ours.
  process.execArgv = process.execArgv.filter((argument) => !options.includes(argument));
  const spawn = internal.spawn;
  internal.spawn = function (spawnOptions) {
    const {file, args} = spawnOptions;
    if (file === process.execPath && Array.isArray(args) && !args.includes(options[0])) args.splice(1, 0, ...options);
    return spawn.call(this, spawnOptions);
  };
}
