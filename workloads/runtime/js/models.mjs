// The browser entry point of "swarmperf/models": conversations with language models that call tools. Steps are saved in IndexedDB.
import {createConversation as converse, LimitReached as Limit} from "./conversation.mjs";
import {halveHistory as halve} from "./history.mjs";
import {mcpTools as toolsOf} from "./mcp_tools.mjs";
import {ContextFull as Full, createModel as connect, ModelError as Problem} from "./model_client.mjs";

export const createConversation = converse, createModel = connect, LimitReached = Limit, mcpTools = toolsOf, ModelError = Problem;
export const ContextFull = Full, halveHistory = halve;

/** @template T @param {IDBRequest<T>} request @returns {Promise<T>} */
const resultOf = (request) => new Promise((resolve, reject) => {
  request.onsuccess = () => resolve(request.result);
  request.onerror = () => reject(new Error(`the steps cannot be kept: ${request.error?.message}`, {cause: request.error}));
});

class Steps {
  #database;
  /** The Web Locks of the records that this page has written. Each promise resolves to a release function. @type {Map<string, Promise<() => void>>} */
  #locks = new Map();

  /** @param {IDBDatabase} database */
  constructor(database) { this.#database = database; }

  /**
   * Runs `work` in one transaction, so that its writes are atomic.
   * @template T @param {IDBTransactionMode} mode @param {(store: IDBObjectStore) => T | Promise<T>} work @returns {Promise<T>}
   */
  async #inTransaction(mode, work) {
    const transaction = this.#database.transaction("steps", mode, {durability: "strict"});
    const committed = new Promise((resolve, reject) => {
      transaction.oncomplete = () => resolve(null);
      transaction.onabort = () => reject(new Error(`the steps cannot be kept: ${transaction.error?.message ?? "they were given up"}`, {cause: transaction.error}));
    });
    const result = work(transaction.objectStore("steps"));
    await Promise.all([committed, result]);  // if one fails, so does the other
    return result;
  }

  /**
   * Reserves a record until close(), or until the page is closed. Otherwise another page would mistake a running call for an interrupted one.
   * Web Locks are only available in secure contexts, so other pages skip this. @param {string} record
   */
  async #lock(record) {
    if (!navigator.locks) return;
    if (!this.#locks.has(record)) {
      this.#locks.set(record, new Promise((resolve, reject) => {
        // A page that was just reloaded may still hold the lock for a moment.
        const timeout = new AbortController(), timer = setTimeout(() => timeout.abort(), 1000);
        navigator.locks.request(JSON.stringify([this.#database.name, record]), {signal: timeout.signal}, () => new Promise((release) => {
          clearTimeout(timer);
          resolve(() => release(null));
        })).catch((cause) => {
          this.#locks.delete(record);
          reject(new Error(`another page is using the record "${record}"; close that page, or use another record`, {cause}));
        });
      }));
    }
    await this.#locks.get(record);
  }

  /** @param {string} record */
  #keyRange(record) { return IDBKeyRange.bound([record, 0], [record, Infinity]); }
  /** @param {string} record */
  read(record) { return this.#inTransaction("readonly", (store) => resultOf(store.getAll(this.#keyRange(record)))); }
  /** Fails if another page has already added steps with these numbers. @param {string} record @param {number} first @param {unknown[]} steps */
  async append(record, first, steps) {
    await this.#lock(record);
    try {
      await this.#inTransaction("readwrite", (store) => steps.forEach((step, i) => store.add(step, [record, first + i])));
    } catch (problem) {
      const {cause} = /** @type {Error & {cause?: DOMException}} */ (problem);
      if (cause?.name !== "ConstraintError") throw problem;
      throw new Error(`another conversation goes on with the record "${record}"`, {cause: problem});
    }
  }
  /** @param {string} record */
  async forget(record) {
    await this.#lock(record);
    await this.#inTransaction("readwrite", (store) => { store.delete(this.#keyRange(record)); });
  }
  close() {
    this.#database.close();
    for (const lock of this.#locks.values()) lock.then((release) => release(), () => {});
  }
}

/** @param {string} name */
export async function openSteps(name) {
  const opening = indexedDB.open(`swarmperf/${name}`, 1);
  opening.onupgradeneeded = () => opening.result.createObjectStore("steps");
  return new Steps(await resultOf(opening));
}
