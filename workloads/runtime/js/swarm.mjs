// The package's swarm, which wraps Swarm from coordination.mjs.
import {closing, planWithSeed} from "./closing.mjs";
import {Swarm} from "./coordination.mjs";
import {instanceOf} from "./instance.mjs";

const ClosableSwarm = closing(Swarm);

/** @param {WebAssembly.Module[]} modules @param {unknown} plan */
export const createSwarm = async ([coordination], plan) => new ClosableSwarm(await instanceOf(coordination), planWithSeed(plan, ["seats", "warm"]));
