// The public token ledger, which wraps Tokens from economics.mjs.
import {assertOptions} from "./arrays.mjs";
import {closing} from "./closing.mjs";
import {Tokens} from "./economics.mjs";
import {instanceOf} from "./instance.mjs";

// A saved ledger is a list of little-endian 64-bit numbers: this signature, the number of accounts, the supply, and each account's balance.
const signature = new DataView(new TextEncoder().encode("swledger").buffer).getBigUint64(0, true);
const headerLength = 3;
const transferKeys = ["from", "to", "amount", "operation", "priority"];

class Ledger extends closing(Tokens) {
  /** @param {any} transfer */
  perform(transfer = {}) {
    assertOptions(transfer, transferKeys, "transfer");
    return super.perform(transfer);
  }

  /** @param {any} transfer */
  fee(transfer = {}) {
    assertOptions(transfer, transferKeys, "transfer");
    return super.fee(transfer);
  }

  save() {
    const accounts = this.accounts(), saved = new DataView(new ArrayBuffer(8 * (headerLength + accounts)));
    [signature, BigInt(accounts), this.supply()].forEach((number, i) => saved.setBigUint64(8 * i, number, true));
    for (let account = 0; account < accounts; ++account) saved.setBigUint64(8 * (headerLength + account), this.balance(account), true);
    return new Uint8Array(saved.buffer);
  }
}

/** @param {unknown} bytes */
function balancesOf(bytes) {
  if (!ArrayBuffer.isView(bytes) && !(bytes instanceof ArrayBuffer)) throw new TypeError("bytes: want what a ledger's save() returned");
  const saved = ArrayBuffer.isView(bytes) ? new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength) : new DataView(bytes);
  const numbers = Array.from({length: saved.byteLength / 8}, (_, i) => saved.getBigUint64(8 * i, true));
  if (numbers[0] !== signature) throw new RangeError("bytes: this isn't a saved ledger");
  const [, accounts, supply] = numbers, balances = numbers.slice(headerLength);
  const isWhole = saved.byteLength % 8 === 0 && balances.length > 0 && BigInt(balances.length) === accounts;
  if (!isWhole || balances.reduce((sum, balance) => sum + balance) !== supply) throw new RangeError("bytes: this saved ledger is cut short or damaged");
  return balances;
}

/** @param {WebAssembly.Module[]} modules */
export const createLedger = async ([economics]) => new Ledger(await instanceOf(economics));

/** @param {WebAssembly.Module[]} modules @param {unknown} bytes */
export const loadLedger = async ([economics], bytes) => new Ledger(await instanceOf(economics), balancesOf(bytes));
