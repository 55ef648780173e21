// Counts the sent messages that close() drops. Each thread reports what it has when its agents stop, and neither sends nor receives after
// that. What one thread has posted and the other hasn't received was therefore on its way.

/**
 * @typedef {object} Route what a thread has sent to one worker
 * @property {string} name the worker's, as the sender knows it
 * @property {number} posted all sent messages since that worker started
 * @property {number} unread those whose room hasn't been given back
 * @typedef {object} MessageCounts
 * @property {number} unfinished the sent messages that wait on this thread, or whose handlers are running
 * @property {Route[]} routes by the worker's index
 * @property {Map<string, number>} received the sent messages that have arrived, by the name of their thread
 * @typedef {{name: string, counts: MessageCounts | null, mayBeBusy: boolean}} ThreadAtClose has no counts if it was blocked, or wasn't running
 */

/** @param {number[]} values */
const sum = (values) => values.reduce((total, value) => total + value, 0);

/** @param {ThreadAtClose} receiver @param {number} index the receiver's @param {ThreadAtClose} sender */
function countOnTheWay(receiver, index, sender) {
  if (sender.counts === null || sender === receiver) return 0;
  const {name, posted, unread} = sender.counts.routes[index];
  // The names differ if the sender hadn't heard yet that the worker was restarted.
  if (receiver.counts === null || receiver.name !== name) return unread;
  return posted - (receiver.counts.received.get(sender.name) ?? 0);
}

/**
 * Returns the error for `onError`, and the number in it, or null if nothing was dropped.
 * @param {ThreadAtClose} main @param {ThreadAtClose[]} workers
 */
export function droppedAtClose(main, workers) {
  const threads = [main, ...workers], blocked = workers.filter(({counts, mayBeBusy}) => counts === null && mayBeBusy);
  const unfinished = sum(threads.map(({counts}) => counts?.unfinished ?? 0));
  const onTheWay = sum(workers.flatMap((receiver, index) => threads.map((sender) => countOnTheWay(receiver, index, sender))));
  // A blocked worker is in the middle of one message. Nobody else knows what its agents have sent to each other.
  const dropped = unfinished + onTheWay + blocked.length;
  if (dropped === 0) return null;
  const amount = `${blocked.length > 0 ? "at least " : ""}${dropped} ${dropped === 1 ? "message" : "messages"}`;
  return {dropped, error: new Error(`close() dropped ${amount} that the agents hadn't finished; to wait longer, call close({drain: milliseconds})`)};
}
