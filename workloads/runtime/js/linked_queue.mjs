// A first-in, first-out queue from which any item can be removed in constant time. Items carry their own links, so adding one
// allocates nothing, and an item can be in only one queue at a time.

/** @typedef {{previous: any, next: any, queue: LinkedQueue<any> | null}} QueueItem */

/** @template {QueueItem} Item */
export class LinkedQueue {
  /** @type {Item | null} */
  first = null;
  /** @type {Item | null} */
  #last = null;

  /** @param {Item} item */
  push(item) {
    const last = this.#last;
    item.queue = this;
    item.previous = last;
    if (last === null) this.first = item;
    else last.next = item;
    this.#last = item;
  }

  /** @param {Item} item must be in this queue */
  remove(item) {
    const {previous, next} = item;
    if (previous === null) this.first = next;
    else previous.next = next;
    if (next === null) this.#last = previous;
    else next.previous = previous;
    item.previous = item.next = item.queue = null;
  }

  /** Removes and returns the oldest item, or returns null. */
  shift() {
    const item = this.first;
    if (item !== null) this.remove(item);
    return item;
  }
}
