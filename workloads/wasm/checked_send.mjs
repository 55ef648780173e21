// No benchmark fills a mailbox. If a message were refused all the same, its work would never end, so the benchmark has to fail.

/** @param {{send: (agent: number, message: unknown) => boolean}} sender `agents` or `self` @param {number} agent @param {unknown} message */
export function sendOrThrow(sender, agent, message) {
  if (!sender.send(agent, message)) throw new Error(`send() refused a message to agent ${agent}`);
}
