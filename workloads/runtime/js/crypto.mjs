// Hashes of many messages of equal length at once, for a caller in JavaScript, computed in crypto.wasm:
//
//   const hash = new Sha256(await runtime.module("crypto"));
//   hash.digests(messages, 100);  // Uint8Array of n * 100 bytes in, n * 32 out
//
// Results are copies. A length that is no multiple, or too much, is a RangeError.
import {within} from "./allocate.mjs";
import {assertBytes} from "./arrays.mjs";
import {closed, instantiate} from "./instance.mjs";

export const digestBytes = 32;

export class Sha256 {
  #exports;
  #hashOne;

  // The module is slow for a single message, which fills only one of its lanes. `hashOne` can take those over.
  constructor(module, hashOne = (message) => this.#hash(message, message.length, 1)) {
    this.#exports = instantiate(module);
    this.#hashOne = hashOne;
  }

  // Of one message of any length.
  digest(message) {
    assertBytes(message, "message");
    void this.#exports.memory;
    return this.#hashOne(message);
  }

  digests(messages, bytes) {
    assertBytes(messages, "messages");
    if (!(Number.isInteger(bytes) && bytes >= 1 && messages.length % bytes === 0)) throw new RangeError(`${messages.length} bytes are no messages of ${bytes}`);
    return this.#hash(messages, bytes, messages.length / bytes);
  }

  #hash(messages, bytes, count) {
    return within(this.#exports, messages.length + count * digestBytes, (at) => {
      new Uint8Array(this.#exports.memory.buffer, at, messages.length).set(messages);
      this.#exports.crypto_sha256(at, bytes, count, at + messages.length);
      return new Uint8Array(this.#exports.memory.buffer, at + messages.length, count * digestBytes).slice();
    });
  }

  // Gives the memory back; any later call is an Error, this one too.
  close() {
    void this.#exports.memory;
    this.#exports = closed("hash");
  }
}
