// Stops a handler that allocates without ever returning, which keeps its worker from checking its own memory (agent_memory.mjs).
// Only Node's inspector can run code in a busy thread. It's used within the process, opens no port, and is only connected while the
// process grows and a worker is silent. Every program loads this file, so it imports nothing of the agents.
import {nodeTimers} from "./node_timers.mjs";

const answerTimeoutMs = 10_000;  // A thread that's stuck in a system call can't be interrupted.
const request = JSON.stringify({id: 1, method: "Runtime.evaluate", params: {expression: 'globalThis[Symbol.for("swarmperf.memory")]?.()'}});

/** Resolves to the worker's live bytes if they may be beyond the limit, and otherwise to 0. @param {number} threadId @returns {Promise<number>} */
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
      session.on("NodeWorker.receivedMessageFromWorker", ({params}) => resolve(JSON.parse(params.message).result?.result?.value ?? 0));
      session.on("NodeWorker.detachedFromWorker", ({params}) => { if (params.sessionId === ownSessionId) resolve(0); });
      session.post("NodeWorker.enable", {waitForDebuggerOnStart: false});
      nodeTimers.sleep(answerTimeoutMs).then(() => resolve(0));
    });
  } finally {
    session.disconnect();
  }
}

/**
 * Resolves to the bytes of a busy worker once they're beyond its limit, or to 0 when it has ended.
 * @param {import("node:worker_threads").Worker} worker @param {import("./agent_worker_flags.mjs").WorkerFlags} flags
 * @param {import("./agent_thread.mjs").MemoryWatch} watch
 */
export async function watchMemory(worker, flags, {limit, stepBytes, intervalMs}) {
  for (let checks = -1, baseline = 0; ;) {
    await nodeTimers.sleep(intervalMs);
    if (flags.hasDied || worker.threadId < 0) return 0;
    const resident = process.memoryUsage.rss(), isSilent = flags.memoryChecks === checks;
    checks = flags.memoryChecks;
    baseline = isSilent ? Math.min(baseline, resident) : resident;
    if (resident - baseline < stepBytes) continue;
    baseline = resident;
    // Node may be built without the inspector, or forbid it. Then `turnLimit` still ends the handler.
    const memory = await measureBusyWorker(worker.threadId).catch(() => 0);
    // If the worker has finished its turn meanwhile, its agents get their chance to drop data.
    if (memory > limit && flags.memoryChecks === checks) return memory;
  }
}
