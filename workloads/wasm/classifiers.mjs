// The agents that the benchmarks of spawning, recovery and the soak share.
import {createAgents} from "#swarmperf";
import {script} from "./agent_swarm.mjs";
import {imageLength, loadClassifier, settingsOf} from "./swarm_agent.mjs";

/** @typedef {{folder: URL, variant: string}} Context */

/** Starts the workers, and prepares an image for each of `count` classifiers, with the right answer. @param {Context} context @param {number} count */
export async function prepareClassifiers(context, count) {
  const settings = settingsOf(context), network = await loadClassifier(settings), tally = {failures: 0, wrong: 0};
  const images = Array.from({length: count}, (_, i) => Float32Array.from({length: imageLength}, (__, k) => (i * 31 + k * 17) % 97 / 97));
  const expected = images.map((image) => network.predict(image));
  const agents = await createAgents({script, maxRestarts: Infinity, onError: () => ++tally.failures});
  return {
    agents, tally,
    spawn: () => agents.spawn("classifier", settings),
    spawnOnFirstWorker: (kind = "classifier") => agents.spawn(kind, settings, {worker: 0}),
    /** Returns whether the answer is right. @param {number} agent @param {number} i */
    async classify(agent, i) {
      const answer = await agents.ask(agent, images[i]);
      const isRight = expected[i].every((probability, k) => Math.abs(answer[k] - probability) < 1e-5);
      if (!isRight) ++tally.wrong;
      return isRight;
    },
    check: () => (tally.wrong === 0 ? "" : `${tally.wrong} answers were wrong`),
    close: () => agents.close(),
  };
}

/** @param {() => Promise<unknown>} operation */
export const repeated = (operation) => async (/** @type {number} */ operations) => {
  for (let i = 0; i < operations; ++i) await operation();
  return operations;
};
