// The Node entry point of "swarmperf/models": conversations with language models that call tools. Steps are saved in a file.
import {link, open, readFile, rename, rm, writeFile} from "node:fs/promises";
import {dirname, resolve as absolutePath} from "node:path";
import {setTimeout as sleep} from "node:timers/promises";

import {createConversation as converse, LimitReached as Limit} from "./conversation.mjs";
import {halveHistory as halve} from "./history.mjs";
import {mcpTools as toolsOf} from "./mcp_tools.mjs";
import {ContextFull as Full, createModel as connect, ModelError as Problem} from "./model_client.mjs";

export const createConversation = converse, createModel = connect, LimitReached = Limit, mcpTools = toolsOf, ModelError = Problem;
export const ContextFull = Full, halveHistory = halve;

/**
 * Returns a process's state from Linux's /proc, or null if that's unavailable. `start` distinguishes it from earlier processes with the same pid.
 * @param {number} pid
 */
async function statusOf(pid) {
  const [stat, boot] = await Promise.all([`/proc/${pid}/stat`, "/proc/sys/kernel/random/boot_id"].map((path) => readFile(path, "utf8").catch(() => "")));
  if (!stat) return null;
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");  // proc(5) numbers these from 3
  const exitingFlags = 0x404, killSignal = 0x100;
  const isExiting = (Number(fields[6]) & exitingFlags) !== 0 || (Number(fields[28]) & killSignal) !== 0;
  return {isDead: /[ZX]/.test(fields[0]) && Number(fields[17]) <= 1, isExiting, start: `${boot.trim()}/${fields[19]}`};
}

/** Returns whether a lock's owner is still running. A killed process keeps its pid until its parent reaps it. @param {number} pid @param {string} [start] */
async function isAlive(pid, start) {
  if (!(pid > 0)) return false;
  let status = await statusOf(pid);
  for (let i = 0; i < 250 && status?.isExiting && !status.isDead; ++i) {  // one of its threads may still be writing
    await sleep(20);
    status = await statusOf(pid);
  }
  if (status && (status.isDead || start)) return !status.isDead && status.start === start;
  try { return pid !== process.pid && process.kill(pid, 0); } catch (problem) { return /** @type {NodeJS.ErrnoException} */ (problem).code === "EPERM"; }
}

/** Returns the pid of a lock's owner, 0 if that process is gone, or null if there is no lock. @param {string} path */
async function ownerOf(path) {
  try {
    const [pid, start] = (await readFile(path, "utf8")).trim().split(" ");
    return await isAlive(Number(pid), start) ? Number(pid) : 0;
  } catch (problem) {
    const {code, message} = /** @type {NodeJS.ErrnoException} */ (problem);
    if (code === "ENOENT") return null;
    throw new Error(`the steps cannot be kept: ${message}`, {cause: problem});
  }
}

/** Creates the lock file, or throws EEXIST. The file appears atomically with its contents, because an empty one would look stale. @param {string} path */
async function writeLock(path) {
  const temporary = `${path}.${process.pid}`;
  const owner = `${process.pid} ${(await statusOf(process.pid))?.start ?? ""}`;
  await writeFile(temporary, owner);
  try {
    await link(temporary, path);
  } catch (problem) {
    if (/** @type {NodeJS.ErrnoException} */ (problem).code === "EEXIST") throw problem;
    await writeFile(path, owner, {flag: "wx"});  // some file systems, such as exFAT, have no hard links
  } finally {
    await rm(temporary, {force: true});
  }
}

/**
 * Locks a file, so that only one program writes to it. A killed program leaves a stale lock, which the next one removes. The removal needs its own lock:
 * if two programs found the stale lock at the same moment, the slower one would remove the other's new lock.
 * @param {string} path @returns {Promise<void>}
 */
async function lock(path) {
  for (;;) {
    try {
      return await writeLock(path);
    } catch (problem) {
      const {code, message} = /** @type {NodeJS.ErrnoException} */ (problem);
      if (code !== "EEXIST") throw new Error(`the steps cannot be kept: ${message}`, {cause: problem});
      const owner = await ownerOf(path);
      if (owner) throw new Error(`process ${owner} uses the same file; give each program its own, or remove ${path} if that process is another one`, {cause: problem});
    }
    await lock(`${path}.lock`);
    try {
      if (await ownerOf(path) === 0) await rm(path, {force: true});
    } finally {
      await rm(`${path}.lock`, {force: true});
    }
  }
}

/**
 * Has each file's handle once it's open. Node would end the program if it collected a handle that nobody has closed.
 * @type {Map<string, import("node:fs/promises").FileHandle | null>}
 */
const openFiles = new Map();

/** @param {string} path */
async function openForAppending(path) {
  const file = await open(path, "a");
  openFiles.set(path, file);
  return file;
}

/** @param {string} path */
async function release(path) {
  await rm(`${path}.lock`, {force: true});
  openFiles.delete(path);
}

/** Makes a file's name survive a power failure. Windows can't open a folder, and needs no such step. @param {string} path */
async function syncFolderOf(path) {
  if (process.platform === "win32") return;
  const folder = await open(dirname(path), "r");
  await folder.sync().finally(() => folder.close());
}

/** Replaces a file. Without the sync, a power failure could leave an empty file in its place. @param {string} path @param {string} text */
async function replaceFile(path, text) {
  const file = await open(`${path}.new`, "w");
  await file.writeFile(text).then(() => file.datasync()).finally(() => file.close());
  await rename(`${path}.new`, path);
}

/**
 * @typedef {Map<string, unknown[]>} Records each record's steps, keyed by its name
 * @typedef {[record: string, number: number, step: unknown] | [forgotten: string]} Line
 */

// The file has one line for each step: [record, number, step]. A line with only [record] deletes that record.
class Steps {
  #file;
  #path;
  #records;
  /** Lines that wait for the next write. @type {{text: string, sync: boolean, resolve: (written: null) => void, reject: (problem: Error) => void}[]} */
  #pending = [];
  /** @type {Promise<void> | null} */
  #writes = null;
  /** After a failed write, the last line may be incomplete, so nothing more may be appended. @type {unknown} */
  #failure = null;
  /** Makes close() idempotent. Otherwise a second call could remove the lock of the file's next user. @type {Promise<void> | null} */
  #closed = null;
  #isFolderSynced = false;

  /** @param {string} path @param {import("node:fs/promises").FileHandle} file @param {Records} records */
  constructor(path, file, records) {
    this.#path = path;
    this.#file = file;
    this.#records = records;
  }

  /** Queues lines. Concurrent requests are combined into one write. @param {Line[]} lines */
  #write(lines, sync = false) {
    return new Promise((resolve, reject) => {
      this.#pending.push({text: lines.map((line) => `${JSON.stringify(line)}\n`).join(""), sync, resolve, reject});
      this.#writes ??= this.#drain();
    });
  }

  async #drain() {
    await null;
    while (this.#pending.length > 0) {
      const batch = this.#pending.splice(0);
      try {
        if (this.#failure) throw this.#failure;
        await this.#file.appendFile(batch.map(({text}) => text).join(""));
        if (batch.some(({sync}) => sync)) await this.#sync();
        batch.forEach(({resolve}) => resolve(null));
      } catch (problem) {
        this.#failure = problem;
        const {message} = /** @type {Error} */ (problem);
        batch.forEach(({reject}) => reject(new Error(`the steps cannot be kept: ${message}; fix that, and start the program again`, {cause: problem})));
      }
    }
    this.#writes = null;
  }

  async #sync() {
    await this.#file.datasync();
    if (!this.#isFolderSynced) await syncFolderOf(this.#path);
    this.#isFolderSynced = true;
  }

  /** @param {string} record */
  async read(record) { return [...this.#records.get(record) ?? []]; }
  /** @param {string} record @param {number} first @param {unknown[]} steps */
  async append(record, first, steps, {sync = false} = {}) {
    const savedSteps = this.#records.get(record) ?? [];
    if (savedSteps.length !== first && !this.#failure) throw new Error(`another conversation goes on with the record "${record}"`);
    this.#records.set(record, savedSteps);
    savedSteps.push(...steps);
    await this.#write(steps.map((step, i) => [record, first + i, step]), sync);
  }
  /** @param {string} record */
  async forget(record) {
    this.#records.delete(record);
    await this.#write([[record]]);
  }
  close() { return this.#closed ??= this.#flushAndClose(); }

  async #flushAndClose() {
    await this.#writes;
    await this.#file.close();
    await release(this.#path);
  }
}

/** Parses the file. Ignores an incomplete last line, which a killed program may have left. @param {string} text @param {string} path */
function parseRecords(text, path) {
  /** @type {Records} */
  const records = new Map();
  const lines = text.slice(0, text.lastIndexOf("\n") + 1).split("\n").slice(0, -1);
  for (const [i, line] of lines.entries()) {
    try {
      const [record, number, step] = JSON.parse(line), savedSteps = records.get(record) ?? [];
      if (number === undefined) { records.delete(record); continue; }
      if (number !== savedSteps.length) throw new Error(`step ${number} follows ${savedSteps.length - 1}`);
      savedSteps.push(step);
      records.set(record, savedSteps);
    } catch (problem) {
      throw new Error(`${path} is damaged in line ${i + 1}: ${/** @type {Error} */ (problem).message}`, {cause: problem});
    }
  }
  return records;
}

/** @param {string} name */
export async function openSteps(name) {
  const path = absolutePath(name);
  // On an agent's worker, shared_steps.mjs has defined this function. Importing that script would add it to this bundle.
  const openSharedSteps = /** @type {any} */ (globalThis)[Symbol.for("swarmperf.openSharedSteps")];
  if (openSharedSteps) return openSharedSteps(path);
  if (openFiles.has(path)) throw new Error(`${name} is open already; use the same object for all conversations`);
  openFiles.set(path, null);
  await lock(`${path}.lock`).catch((problem) => { openFiles.delete(path); throw problem; });
  try {
    const text = await readFile(path, "utf8").catch((problem) => { if (problem.code === "ENOENT") return ""; throw problem; });
    const records = parseRecords(text, path);
    // Compacts the file, dropping deleted records and an incomplete last line.
    const compacted = [...records].flatMap(([record, steps]) => steps.map((step, i) => `${JSON.stringify([record, i, step])}\n`)).join("");
    if (compacted !== text) await replaceFile(path, compacted);
    return new Steps(path, await openForAppending(path), records);
  } catch (problem) {
    await release(path);
    throw problem;
  }
}
