// Chooses the workers of new agents. Agents of one kind that are spawned one after the other often talk to their neighbours, as in
// a ring or a pipeline, so they're placed in blocks. But a few agents may be all the work there is, so they're spread.

/** Up to this many agents for each worker, a series alternates between the workers. */
const spreadAgents = 2;
/** Within a longer series, a worker may get ahead of the emptiest one by this share of an even load. */
const maxLead = 1 / 3;

/** @param {number[]} loads */
const emptiest = (loads) => loads.indexOf(Math.min(...loads));

export class Placement {
  /** The latest series of agents of one kind. */
  #series = {kind: "", length: 0, worker: 0};

  /**
   * Returns the workers for agents of one kind that were spawned together.
   * @param {string} kind @param {number} count @param {number[]} loads the number of agents on each worker; this adds the new ones
   */
  choose(kind, count, loads) {
    if (kind !== this.#series.kind) this.#series = {kind, length: 0, worker: 0};
    const series = this.#series, isLarge = count > spreadAgents * loads.length;
    series.length = Math.min(series.length, loads.reduce((sum, load) => sum + load));  // Some may have been retired.
    const workers = Array.from({length: count}, () => {
      // The length of a series isn't known in advance, so its blocks grow with it.
      const lead = isLarge ? 0 : Math.floor(maxLead * series.length / loads.length), least = emptiest(loads);
      if (loads[series.worker] - loads[least] >= lead) series.worker = least;
      ++series.length;
      ++loads[series.worker];
      return series.worker;
    });
    return isLarge ? workers.sort((a, b) => a - b) : workers;
  }
}
