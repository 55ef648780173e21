// Lets agents under Node share a file of steps. Inside a worker of createAgents(), openSteps() returns a proxy, and the main
// thread opens the file. All agents then write through one handle, and a worker that dies leaves neither a lock nor half a line.
import {decodeError, encodeError} from "./agent_errors.mjs";

/**
 * @typedef {{kind: "steps", id: number, path: string, method: string, args: string}} StepsCall
 * @typedef {{resolve: (value: any) => void, reject: (error: Error) => void}} PendingCall
 * @typedef {{steps: Promise<any>, users: object[]}} SharedFile has an entry in `users` for each open proxy
 */

/** The key of the global function that opens a proxy. It's global because "swarmperf/models" and the worker are separate bundles. */
const sharedStepsKey = Symbol.for("swarmperf.openSharedSteps");

/** Runs in the worker. The result checks whether a call still waits for its reply. @param {Pick<import("./serve.mjs").WorkerPlatform, "post" | "listen">} platform */
export function connectToSharedSteps({post, listen}) {
  /** @type {Map<number, PendingCall>} */
  const pending = new Map();
  let nextId = 1;
  listen((message) => {
    if (message?.kind !== "steps") return;
    const {resolve, reject} = /** @type {PendingCall} */ (pending.get(message.id));
    pending.delete(message.id);
    if (message.error) reject(decodeError(message.error));
    else resolve(message.value);
  });

  /** @type {any} */ (globalThis)[sharedStepsKey] = async (/** @type {string} */ path) => {
    /** @type {Promise<void> | null} */
    let closed = null;
    /** @type {(method: string) => (...args: unknown[]) => Promise<any>} */
    const remote = (method) => (...args) => new Promise((resolve, reject) => {
      if (closed !== null) throw new Error(`${path} has been closed; call openSteps() again`);
      // Steps are saved as JSON, which accepts values that postMessage() refuses.
      post({kind: "steps", id: nextId, path, method, args: JSON.stringify(args)});
      pending.set(nextId++, {resolve, reject});
    });
    await remote("open")();
    return {read: remote("read"), append: remote("append"), forget: remote("forget"), close: () => (closed ??= remote("close")())};
  };
  return () => pending.size > 0;
}

/** Runs in the main thread, and owns the files. */
export class SharedSteps {
  #openSteps;
  /** @type {Map<string, SharedFile>} */
  #files = new Map();
  /** Resolves when the files that are being closed have released their locks. @type {Promise<unknown>} */
  #closing = Promise.resolve();

  /** @param {(path: string) => Promise<any>} openSteps is missing in browsers, whose workers open their steps themselves */
  constructor(openSteps = () => Promise.reject(new Error("only Node shares files of steps"))) { this.#openSteps = openSteps; }

  /** Carries out a proxy's call, and returns the reply. @param {object} user the worker @param {StepsCall} call */
  async handle(user, {id, path, method, args}) {
    try {
      const value = await (method === "open" ? this.#open(user, path) : method === "close" ? this.#release(user, path)
        : this.#fileAt(path).steps.then((steps) => steps[method](...JSON.parse(args))));
      return {kind: "steps", id, value};
    } catch (problem) {
      return {kind: "steps", id, error: encodeError(problem)};
    }
  }

  /** Closes the proxies of a worker that has ended. @param {object} user */
  async releaseAll(user) {
    for (const [path, {users}] of [...this.#files]) {
      while (users.includes(user)) this.#release(user, path);
    }
    await this.#closing;
  }

  /** @param {string} path is open */
  #fileAt(path) { return /** @type {SharedFile} */ (this.#files.get(path)); }

  /** @param {object} user @param {string} path */
  async #open(user, path) {
    if (!this.#files.has(path)) this.#files.set(path, {steps: this.#closing.then(() => this.#openSteps(path)), users: []});
    const file = this.#fileAt(path);
    file.users.push(user);
    try {
      await file.steps;
    } catch (problem) {
      if (this.#files.get(path) === file) this.#files.delete(path);
      throw problem;
    }
  }

  /** @param {object} user @param {string} path */
  #release(user, path) {
    const {steps, users} = this.#fileAt(path);
    users.splice(users.indexOf(user), 1);
    if (users.length > 0) return undefined;
    this.#files.delete(path);
    const closed = steps.then((file) => file.close());
    this.#closing = Promise.allSettled([this.#closing, closed]).then(() => {});
    return closed;
  }
}
