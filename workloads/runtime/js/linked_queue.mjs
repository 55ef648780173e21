// A first-in, first-out queue from which any item can be removed in constant time. Items carry their own links, so adding one
// allocates nothing, and an item can be in only one queue at a time.

/** @typedef {{previous: any, next: any, queue: LinkedQueue<any> | null}} QueueItem */

/** @template {QueueItem} Item */
export class LinkedQueue {
  /** @type {Item | null} */
  first = null;
  /** @type {Item | null} */
  #last = null;

  /** Walks the whole queue, because keeping a count would slow down every message. */
  count() {
    let count = 0;
    for (let item = this.first; item !== null; item = item.next) ++count;
    return count;
  }

  /** @param {Item} item */
  push(item) {
    const last = this.#last;
    item.queue = this;
    this.#last = item;
    if (last === null) {
      this.first = item;
    } else {
      last.next = item;
      item.previous = last;
    }
  }

  /** Adds an item ahead of all others. @param {Item} item */
  unshift(item) {
    if (this.first === null) return this.push(item);
    item.queue = this;
    item.next = this.first;
    this.first = this.first.previous = item;
  }

  /** @param {Item} item must be in this queue */
  remove(item) {
    const {previous, next} = item;
    item.previous = item.next = item.queue = null;
    if (previous === null && next === null) {
      this.first = this.#last = null;  // This is the usual case, and storing a constant needs no write barrier.
      return;
    }
    if (previous === null) this.first = next;
    else previous.next = next;
    if (next === null) this.#last = previous;
    else next.previous = previous;
  }
}
