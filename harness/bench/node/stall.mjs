// If a benchmark awaits something that can never happen, Node's event loop runs empty, and the process would exit without a word.

export class Stall extends Error {}

/** Returns a function that awaits a value, but rejects with a Stall if the event loop runs empty first. Call `stop` afterwards. */
export function watchForStall() {
  /** @type {(error: Error) => void} */
  let rejectNewest = () => {};
  // Rejecting from a new task keeps the process alive, so that Node reports a later stall, too.
  const onEmptyLoop = () => setImmediate(rejectNewest, new Stall("Node's event loop ran empty before the work was done; was a message lost?"));
  process.on("beforeExit", onEmptyLoop);
  return {
    /** @type {<T>(value: T) => Promise<Awaited<T>>} */
    unlessStalled: (value) => new Promise((resolve, reject) => {
      rejectNewest = reject;
      Promise.resolve(value).then(resolve, reject);
    }),
    stop: () => void process.off("beforeExit", onEmptyLoop),
  };
}
