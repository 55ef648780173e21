// Finds out whether a handler really waits for an ask. A timer may have made the ask meanwhile, or the handler may ignore it.
//
// V8's asynchronous stack traces follow a promise to the functions that await it, also through then() and Promise.all(). So this
// puts a function at the start of the ask's chain of promises, and looks for the handler's caller in its stack. That finds no wait
// through Promise.race() or a callback, and none in an engine without such traces.

const maxStackFrames = 200;

/**
 * Calls back when a handler's or factory's promise has settled.
 * @param {unknown} result @param {(value: any) => void} onValue @param {(problem: unknown) => void} onProblem
 */
export async function awaitAgentCode(result, onValue, onProblem) {
  let value;
  try {
    value = await result;
  } catch (problem) {
    return onProblem(problem);
  }
  onValue(value);
}

function longStack() {
  const limit = Reflect.get(Error, "stackTraceLimit");
  Reflect.set(Error, "stackTraceLimit", maxStackFrames);
  try {
    return String(new Error().stack);
  } finally {
    Reflect.set(Error, "stackTraceLimit", limit);
  }
}

/** Resolves to true if a handler is certain to wait for the ask. @param {import("./agent_request.mjs").Request} request @returns {Promise<boolean>} */
export const isAwaited = (request) => new Promise((report) => {
  const adopt = request.resolve;
  const answer = new Promise((resolve, reject) => { Object.assign(request, {resolve, reject}); });
  adopt((async () => {
    // The ask's promise takes one microtask to adopt this function's promise.
    await null;
    await null;
    report(longStack().includes(`async ${awaitAgentCode.name} `));
    return answer;
  })());
});
