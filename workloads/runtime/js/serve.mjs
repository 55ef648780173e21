// Starts the worker's side of the agents: it greets the main thread, loads the agents' script, and hands all frames to an AgentHost.
import {BatchReader, Channel} from "./agent_channel.mjs";
import {encodeError} from "./agent_errors.mjs";
import {AgentHost} from "./agent_host.mjs";
import {timers} from "./agent_timers.mjs";

/**
 * @typedef {object} WorkerPlatform
 * @property {(message: unknown, transfer?: any[]) => void} post
 * @property {(listener: (message: any) => void) => void} listen
 * @property {(port: MessagePort, onBatch: (batch: unknown) => void, onUnreadable: () => void) => import("./agent_link.mjs").Inbox} openInbox
 * @property {(listener: (reason: unknown) => void) => void} onUnhandledRejection
 * @property {(listener: () => void) => void} onExit calls the listener as the last thing that a dying worker does, if it can
 * @property {(error: Error) => void} crash raises an uncaught exception
 * @property {import("./agent_memory.mjs").WorkerMemory | null} memory is null in browsers
 * @property {import("./agent_scheduler.mjs").AsyncScope} scope
 * @property {import("./agent_timers.mjs").Timers} timers
 */

/** @param {WorkerPlatform} platform @param {Record<string, any> | null} kinds is null if the main thread names a script */
export function serveAgents(platform, kinds = null) {
  Object.assign(timers, platform.timers);
  const {post} = platform, toMain = new Channel((batch, transfer) => void post(batch, transfer));
  /** @type {AgentHost | null} */
  let host = null;

  /** @param {{script: string | null, options: import("./agent_host.mjs").HostOptions, port: MessagePort}} command */
  async function begin({script, options, port}) {
    try {
      host = new AgentHost(platform, toMain, kinds ?? await (script === null ? import("./multiplier_agent.mjs") : import(/* @vite-ignore */ script)), options);
    } catch (problem) {
      return post({kind: "failed to begin", error: encodeError(problem)});
    }
    post({kind: "ready"});
    const reader = new BatchReader(host.ordering.receiveFromMain);
    platform.openInbox(port, (batch) => reader.read(batch), () => platform.crash(new Error("a message from the main thread cannot be read")));
  }

  platform.onUnhandledRejection((reason) => {
    const command = {kind: "report", source: "unhandledRejection", error: encodeError(reason)};
    toMain.control(command, {...command, error: {...command.error, fields: []}});
  });
  platform.onExit(() => host?.onExit());
  platform.listen((message) => {
    if (message?.kind === "begin") begin(message);
    if (message?.kind === "ping") post({kind: "pong"});
  });
  post({kind: "hello"});
}
