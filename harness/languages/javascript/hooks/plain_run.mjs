// One unbroken run of a function, whose result is the mean of all calls. Unlike the median of batches, it includes costs
// that come rarely, such as a flush or a garbage collection.
import {beginTimedPart, endTimedPart, waitForOther} from "./beside.mjs";
import {endWarmUp} from "./functions.mjs";
import {WarmUp, warmUpLimit} from "./warm_up.mjs";

const batchSeconds = 0.005;
const maxDurationFactor = 2;  // limits the run to this multiple of the measuring time, if preparing the calls is slow

export class PlainRun {
  #seconds;
  #own;
  #now;
  #warmUpLimit;
  #warmUp;
  #isWarm = false;
  #operations = 1;
  #calls = 0;
  #total = 0;
  #started;
  #batchStarted = 0;

  // The run lasts `seconds`. If the tool would take more `own.seconds` or `own.calls`, it goes on, for up to `own.limit` seconds in all.
  constructor(seconds, now, limit = warmUpLimit(), own = {}) {
    this.#own = {seconds: 0, calls: 0, limit: 0, ...own};
    this.#warmUpLimit = limit;
    this.#warmUp = new WarmUp(limit);
    this.#seconds = seconds;
    this.#now = now;
    this.#started = now();
  }

  // Returns the number of operations of the next batch, or 0 at the end.
  next() {
    this.#batchStarted = this.#now();
    const spent = this.#batchStarted - this.#started, own = this.#own;
    const isOver = this.#total >= this.#seconds || spent >= maxDurationFactor * this.#seconds;
    const wouldToolGoOn = (this.#total < own.seconds || this.#calls < own.calls) && spent < own.limit;
    return this.#isWarm && this.#calls > 0 && isOver && !wouldToolGoOn ? 0 : this.#operations;
  }

  add(elapsed) {
    const ended = this.#now();
    this.#total += elapsed;
    this.#calls += this.#operations;
    if (!this.#isWarm && this.#warmUp.add(elapsed / this.#operations, Math.max(this.#total, ended - this.#started))) {
      endWarmUp();
      waitForOther(this.#now, this.#warmUpLimit);
      beginTimedPart();
      this.#isWarm = true;
      this.#total = this.#calls = 0;
      this.#started = this.#now();
    }
    // Both versions end together, because neither overshoots.
    const nextSeconds = this.#isWarm && this.#own.limit === 0 ? Math.min(batchSeconds, this.#seconds - this.#total) : batchSeconds;
    const wanted = Math.ceil(this.#operations * nextSeconds / Math.max(elapsed, ended - this.#batchStarted, 1e-9));
    this.#operations = Math.min(Math.max(wanted, 1), 10 * this.#operations);
  }

  result() {
    endTimedPart();
    return {values: [Math.max(this.#total, 1e-9) / this.#calls], operations: this.#calls, steady: this.#warmUp.hasSettled};
  }
}
