// The public token ledger, which wraps Tokens from economics.mjs.
import {assertOptions} from "./arrays.mjs";
import {closing} from "./closing.mjs";
import {Tokens} from "./economics.mjs";
import {instanceOf} from "./instance.mjs";

class Ledger extends closing(Tokens) {
  /** @param {any} transfer */
  perform(transfer = {}) {
    assertOptions(transfer, ["from", "to", "amount", "operation", "priority"], "transfer");
    return super.perform(transfer);
  }
}

/** @param {WebAssembly.Module[]} modules */
export const createLedger = async ([economics]) => new Ledger(await instanceOf(economics));
