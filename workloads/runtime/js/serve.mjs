// Starts the worker's side of the agents: it greets the main thread, loads the agents' script, and hands all frames to an AgentHost.
import {Channel, readBatch} from "./agent_channel.mjs";
import {encodeError} from "./agent_errors.mjs";
import {AgentHost} from "./agent_host.mjs";

/**
 * @typedef {object} WorkerPlatform
 * @property {(message: unknown, transfer?: any[]) => void} post
 * @property {(listener: (message: any) => void) => void} listen
 * @property {(listener: (reason: unknown) => void) => void} onUnhandledRejection
 */

/** @param {WorkerPlatform} platform @param {Record<string, any> | null} kinds is null if the main thread names a script */
export function serveAgents({post, listen, onUnhandledRejection}, kinds = null) {
  const toMain = new Channel();
  toMain.connect(post);
  /** @type {import("./agent_channel.mjs").FrameHandler} */
  let handleFrame;

  /** @param {{script: string | null, options: import("./agent_host.mjs").HostOptions}} command */
  async function begin({script, options}) {
    try {
      kinds ??= await (script === null ? import("./multiplier_agent.mjs") : import(/* @vite-ignore */ script));
    } catch (problem) {
      return post({kind: "failed to begin", error: encodeError(problem)});
    }
    handleFrame = new AgentHost(toMain, kinds, options).ordering.receiveFromMain;
    post({kind: "ready"});
  }

  onUnhandledRejection((reason) => toMain.control({kind: "report", source: "unhandledRejection", error: encodeError(reason)}));
  listen((message) => {
    if (readBatch(message, handleFrame)) return;
    if (message?.kind === "begin") begin(message);
    if (message?.kind === "ping") post({kind: "pong"});
  });
  post({kind: "hello"});
}
