import type {Kind} from "./index.js";

/** Runs the agents in a worker that createAgents({worker}) has started. */
export function serve(kinds: Record<string, Kind>): void;
