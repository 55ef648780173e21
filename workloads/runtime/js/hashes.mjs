// The package's hash functions: those from crypto.mjs, plus sha256() for a single message.
import {closing} from "./closing.mjs";
import {Sha256} from "./crypto.mjs";
import {instanceOf} from "./instance.mjs";

class Hashes extends closing(Sha256) {
  /** @param {Uint8Array} message */
  sha256(message) { return this.digest(message); }
}

/** @param {WebAssembly.Module[]} modules @param {import("./entry.mjs").Platform} platform */
export const createHashes = async ([crypto], platform) => new Hashes(await instanceOf(crypto), platform.sha256);
