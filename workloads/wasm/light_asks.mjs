// The benchmark of light asks, which our agents and a pool of workers share: 50 callers on the main thread each ask for the
// successor of a number, and then of the answer.
export const callers = 50;
const asksPerCaller = 20;

/**
 * Declares the benchmark. `start` returns a way to ask, for a given caller.
 * @param {(context: any) => Promise<{ask: (caller: number, number: number) => Promise<number>, close: () => unknown, workerBytes?: () => Promise<number>}>} start
 */
export const lightAsks = (start) => ({
  name: `wasm/agents/asks/agents=${callers}`, clock: "wall", threads: "multi",
  async make(/** @type {any} */ context) {
    const {ask, ...rest} = await start(context);
    /** @type {number[]} */
    let answers = [];
    /** @type {(_: unknown, caller: number) => Promise<number>} */
    const countUp = async (_, caller) => {
      let number = caller;
      for (let i = 0; i < asksPerCaller; ++i) number = await ask(caller, number);
      return number;
    };
    /** @param {number} operations */
    async function run(operations) {
      for (let i = 0; i < operations; ++i) answers = await Promise.all(Array.from({length: callers}, countUp));
      return operations;
    }
    await run(10);  // V8 compiles on two threads, which the host's warm-up may mistake for a steady state.
    const check = () => (answers.every((answer, caller) => answer === caller + asksPerCaller) ? "" : "an answer isn't the successor of its question");
    return {...rest, run, check, itemsPerOp: callers * asksPerCaller};
  },
});
