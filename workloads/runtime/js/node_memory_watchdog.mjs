// Stops a handler that allocates without ever returning, which keeps its worker from checking its own memory (agent_memory.mjs).
// Only Node's inspector can run code in a busy thread. It's used within the process, opens no port, and is only connected while the
// process grows and a worker is silent. Every program loads this file, so it imports nothing of the agents.
import {nodeTimers} from "./node_timers.mjs";

/** @typedef {import("./agent_memory.mjs").Excess} Excess */

/** Each answer takes some processor time, so a worker that blocks in Atomics.wait() also uses its grace period up. */
const gracePollMs = 10;
const answerTimeoutMs = 10_000;  // A thread that's stuck in a system call can't be interrupted.
const request = JSON.stringify({id: 1, method: "Runtime.evaluate", params: {expression: 'globalThis[Symbol.for("swarmperf.memory")]?.()', returnByValue: true}});

/** Resolves to null unless the worker is beyond its limit. @param {number} threadId @returns {Promise<Excess | null>} */
async function measureBusyWorker(threadId) {
  const {Session} = await import("node:inspector"), session = new Session();
  session.connect();
  try {
    return await new Promise((resolve) => {
      let ownSessionId = "";
      session.on("NodeWorker.attachedToWorker", ({params: {sessionId, workerInfo}}) => {
        // The inspector numbers workers in its own way, but a title such as "[worker 7]" has the thread's id.
        if (Number(/\d+/.exec(workerInfo.title)) !== threadId) return;
        session.post("NodeWorker.sendMessageToWorker", {sessionId: ownSessionId = sessionId, message: request});
      });
      session.on("NodeWorker.receivedMessageFromWorker", ({params}) => resolve(JSON.parse(params.message).result?.result?.value ?? null));
      session.on("NodeWorker.detachedFromWorker", ({params}) => { if (params.sessionId === ownSessionId) resolve(null); });
      session.post("NodeWorker.enable", {waitForDebuggerOnStart: false});
      nodeTimers.sleep(answerTimeoutMs).then(() => resolve(null));
    });
  } finally {
    session.disconnect();
  }
}

/**
 * Resolves once a worker is stuck beyond its limit, or to null when it has ended.
 * @param {import("node:worker_threads").Worker} worker @param {import("./agent_worker_flags.mjs").WorkerFlags} flags
 * @param {import("./agent_thread.mjs").MemoryWatch} watch
 */
export async function watchMemory(worker, flags, {stepBytes, intervalMs}) {
  for (let checks = -1, baseline = 0, previous = process.memoryUsage.rss(), isInGrace = false; ;) {
    await nodeTimers.sleep(isInGrace ? gracePollMs : intervalMs);
    if (flags.hasDied || worker.threadId < 0) return null;
    const resident = process.memoryUsage.rss(), isSilent = flags.memoryChecks === checks;
    checks = flags.memoryChecks;
    // If this thread has been held up, a turn may have allocated all its memory between the worker's last check and this sample.
    baseline = Math.min(isSilent ? baseline : previous, resident);
    previous = resident;
    isInGrace &&= isSilent;
    if (!isSilent || (!isInGrace && resident - baseline < stepBytes)) continue;
    baseline = resident;
    // Node may be built without the inspector, or forbid it. Then `turnLimit` still ends the handler.
    const excess = await measureBusyWorker(worker.threadId).catch(() => null);
    // If the worker has finished its turn meanwhile, its agents get their chance to drop data.
    if (excess?.isStuck && flags.memoryChecks === checks) return excess;
    isInGrace = excess !== null;
  }
}
