// Starts the worker's side of the agents: it greets the main thread, loads the agents' script, and hands all frames to an AgentHost.
import {BatchReader, Channel} from "./agent_channel.mjs";
import {closedError, encodeError} from "./agent_errors.mjs";
import {AgentHost} from "./agent_host.mjs";
import {timers} from "./agent_timers.mjs";

/**
 * @typedef {object} WorkerPlatform
 * @property {(message: unknown, transfer?: any[]) => void} post
 * @property {(listener: (message: any) => void) => void} listen
 * @property {(port: MessagePort, onBatch: (batch: unknown) => void, onUnreadable: () => void) => import("./agent_link.mjs").Inbox} openInbox
 * @property {(listener: (reason: unknown) => void) => void} onUnhandledRejection
 * @property {(listener: () => void) => void} onExit calls the listener as the last thing that a dying worker does, if it can
 * @property {(listener: (error: unknown) => void) => void} catchExceptions keeps uncaught exceptions from ending the worker
 * @property {() => void} awaitCleanup lets the main thread know when the closed agents have finished, as well as the platform can
 * @property {import("./agent_recovery.mjs").CreateTracer | null} createTracer is null in browsers
 * @property {(error: Error) => void} crash raises an uncaught exception
 * @property {import("./agent_memory.mjs").WorkerMemory | null} memory is null in browsers
 * @property {import("./agent_scheduler.mjs").AsyncScope} scope
 * @property {import("./agent_timers.mjs").Timers} timers
 */

/** Node only finds some of the names in a CommonJS script's `module.exports`, but offers all as the default export. @param {Record<string, any>} exports */
function kindsOf(exports) {
  if (typeof exports.default !== "object") return exports;
  const kinds = Object.assign(Object.create(null), exports.default, exports);
  for (const name of ["default", "module.exports", "__esModule"]) if (typeof kinds[name] !== "function") delete kinds[name];
  return kinds;
}

/** @param {WorkerPlatform} platform @param {Record<string, any> | null} kinds is null if the main thread names a script */
export function serveAgents(platform, kinds = null) {
  Object.assign(timers, platform.timers);
  const {post} = platform, toMain = new Channel((batch, transfer) => void post(batch, transfer));
  /** @type {AgentHost | null} */
  let host = null;
  /** @type {MessagePort | null} */
  let fromMain = null;
  let isClosed = false;

  /** @param {{script: string | null, options: import("./agent_host.mjs").HostOptions}} command */
  async function begin({script, options}) {
    try {
      host = new AgentHost(platform, toMain, kinds ?? kindsOf(await (script === null ? import("./multiplier_agent.mjs") : import(/* @vite-ignore */ script))), options);
    } catch (problem) {
      return post({kind: "failed to begin", error: encodeError(problem)});
    }
    post({kind: "ready"});
  }

  /** @param {AgentHost} host @param {MessagePort} port */
  function connect({ordering}, port) {
    const reader = new BatchReader(ordering.receiveFromMain);
    platform.openInbox(fromMain = port, (batch) => reader.read(batch), () => platform.crash(new Error("a message from the main thread cannot be read")));
  }

  /** @param {any} problem */
  function reportUncaught(problem) {
    if (isClosed && [problem?.message, problem?.cause?.message].includes(closedError().message)) return;  // That's how an abort ends work.
    const command = {kind: "report", source: isClosed ? "cleanup" : "unhandledRejection", error: encodeError(problem)};
    toMain.control(command, {...command, error: {...command.error, fields: []}});
  }

  /** @param {AgentHost} agents */
  function close(agents) {
    isClosed = true;
    fromMain?.close();
    platform.catchExceptions(reportUncaught);  // One agent's failure must not end its neighbours' cleaning up.
    const {hasListeners, counts} = agents.close(closedError());
    post({kind: "counts", counts});
    if (hasListeners) platform.awaitCleanup();
    else post({kind: "closed", lingers: false});
  }

  platform.onUnhandledRejection(reportUncaught);
  platform.onExit(() => host?.onExit());
  platform.listen((message) => {
    if (message?.kind === "begin") begin(message);
    if (message?.kind === "connect" && host !== null) connect(host, message.port);
    if (message?.kind === "close" && host !== null) close(host);
    if (message?.kind === "ping") post({kind: "pong"});
  });
  post({kind: "hello"});
}
