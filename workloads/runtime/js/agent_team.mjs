// Manages the worker threads behind agents.mjs, and routes requests to them and answers back.
//
// A worker that dies is restarted, and each of its agents is recreated from its data and saved state. Unanswered messages are
// resent one at a time, which isolates a message that kills its worker, so that only that one is rejected. An agent may
// therefore get a message twice, but the sender gets one answer.
const maxFailedRestarts = 5;  // consecutive deaths without an answer; beyond this, we blame the script rather than a message
const minStartTimeoutMs = 60_000;  // minimum milliseconds that a worker gets to load its script
const maxTimerMs = 2 ** 31 - 1;  // milliseconds; a longer timer would fire immediately

const isSpawn = ({message}) => message.kind === "spawn";
// A new worker spawns its agents first, then answers questions from other agents (which are blocked meanwhile), then the rest.
const priorityOf = (request) => (isSpawn(request) ? 0 : request.under !== null ? 1 : 2);

const unrefInterval = (work, ms) => {
  const id = setInterval(work, ms);
  id.unref?.();
  return id;
};

export class Team {
  #options;
  #startWorker;
  #workers;
  #workerByAgent = new Map();  // agent -> its worker
  #lostAgents = new Map();  // agent -> the error that prevented its restart
  #requests = new Map();  // id -> pending request
  #nextId = 1;
  #stopReason = null;  // an Error once the team has stopped
  #watchdog = null;
  restarts = 0;

  constructor(startWorker, options) {
    [this.#startWorker, this.#options] = [startWorker, options];
    // `open`: the thread has loaded its script. `sent`: requests in flight. `waiting`: queued requests. `alone`: the only request
    // in flight while `oneAtATime` is set. `pinged`: when the unanswered ping was sent, or 0.
    this.#workers = Array.from({length: options.size},
      () => ({agents: new Map(), sent: new Set(), waiting: [], alone: null, failedRestarts: 0, oneAtATime: false}));
    this.#workers.forEach((worker) => this.#startThread(worker));
    if (options.turnLimit < Infinity) this.#watchdog = unrefInterval(() => this.#checkForHangs(), Math.min(maxTimerMs, Math.max(10, options.turnLimit / 4)));
  }

  get size() { return this.#workers.length; }

  ready() { return Promise.all(this.#workers.map(({started}) => started)); }

  #assertOpen() {
    if (this.#stopReason !== null) throw new Error(this.#stopReason.message, {cause: this.#stopReason.cause});
  }

  // Starts a thread for the worker.
  #startThread(worker) {
    worker.open = false;
    worker.pinged = performance.now();
    let link = null;
    const onExit = (reason) => { if (worker.link === link) this.#onDeath(worker, reason); };
    link = worker.link = this.#startWorker(this.#options.worker, (message) => { if (worker.link === link) this.#onMessage(worker, message); }, onExit);
    link.hold();
    worker.started = new Promise((resolve, reject) => { [worker.resolve, worker.reject] = [resolve, reject]; });
    worker.started.catch(() => {});  // avoids an unhandled rejection; ready() still sees the error
  }

  #onMessage(worker, {kind, id, agent, value, error, to, parent}) {
    worker.pinged = 0;
    if (kind === "hello") {
      worker.link.post({kind: "begin", script: this.#options.script});
    } else if (kind === "ready") {
      worker.open = true;
      worker.waiting.sort((one, other) => priorityOf(one) - priorityOf(other));
      worker.resolve();
      this.#flush(worker);
    } else if (kind === "failed to begin") {
      this.#stop(new Error(`the agents' script cannot be loaded: ${error.message}`, {cause: error}));
    } else if (kind === "saved") {
      if (worker.agents.has(agent)) worker.agents.get(agent).saved = value;
    } else if (kind === "ask") {
      this.#forwardQuestion(worker, {id, agent, to, value, parent});
    } else if (kind === "answer") {
      worker.failedRestarts = 0;
      const state = worker.agents.get(agent);
      if (state?.during === id) state.asked = new Set();  // the agent has answered, so it no longer waits for its questions
      this.#settle(id, error, value);
    }
    if (worker.sent.size === 0 && worker.open) worker.link.release();
  }

  #settle(id, error, value) {
    const request = this.#requests.get(id);
    if (request === undefined) return;  // it has already timed out or been cancelled
    this.#requests.delete(id);
    request.under?.delete(request);
    clearTimeout(request.timer);
    const {worker} = request;
    worker.sent.delete(request);
    if (worker.sent.size === 0 && worker.open) worker.link.release();
    if (error) request.reject(error);
    else request.resolve(value);
    if (worker.alone === request) {
      worker.alone = null;
      this.#flush(worker);
    }
  }

  // Sends the queued requests: all at once, or one at a time after the worker has died.
  #flush(worker) {
    while (worker.open && worker.alone === null && worker.waiting.length > 0) {
      const request = worker.waiting.shift();
      if (!this.#requests.has(request.id)) continue;
      if (worker.oneAtATime) worker.alone = request;
      this.#post(worker, request);
    }
    if (worker.alone === null && worker.waiting.length === 0) worker.oneAtATime = false;
  }

  #post(worker, request) {
    worker.sent.add(request);
    worker.link.hold();
    worker.link.post(request.message);
  }

  // Sends a request ahead of those that were queued after the worker died. Its agent may have to be recreated first.
  #sendFirst(request) {
    const {worker, message} = request;
    const start = worker.waiting.findIndex((one) => isSpawn(one) && one.message.agent === message.agent);
    if (start >= 0) this.#post(worker, worker.waiting.splice(start, 1)[0]);
    this.#post(worker, request);
  }

  // `under` is set if an agent sends this request while handling a message. It's the set of questions that the agent is
  // waiting on. These are sent ahead of all other requests.
  #send(worker, message, {timeout = Infinity, under = null, asker = null} = {}) {
    return new Promise((resolve, reject) => {
      const request = {id: this.#nextId++, worker, under, asker, resolve, reject, timer: null, message: null};
      request.message = structuredClone({...message, id: request.id});  // a snapshot, in case it has to be resent
      this.#requests.set(request.id, request);
      under?.add(request);
      if (timeout <= maxTimerMs) request.timer = setTimeout(() => this.#settle(request.id, new Error(`no answer within ${timeout} ms`)), timeout);
      if (under !== null && worker.open) return this.#sendFirst(request);
      worker.waiting.push(request);
      worker.link.hold();
      this.#flush(worker);
    });
  }

  async spawn(kind, data) {
    this.#assertOpen();
    const worker = this.#workers.reduce((best, one) => (one.agents.size < best.agents.size ? one : best));
    const agent = this.#nextId++;
    const state = {name: kind, data: structuredClone(data), saved: undefined, isCreated: false, during: 0, asked: new Set()};
    worker.agents.set(agent, state);
    this.#workerByAgent.set(agent, worker);
    try {
      await this.#create(worker, agent, state);
    } catch (problem) {
      this.#forget(agent, problem);
      throw problem;
    }
    state.isCreated = true;
    return agent;
  }

  #create(worker, agent, {name, data, saved}) { return this.#send(worker, {kind: "spawn", agent, name, data, saved}); }

  #workerOf(agent) {
    this.#assertOpen();
    const worker = this.#workerByAgent.get(agent);
    if (this.#lostAgents.has(agent)) throw new Error(`agent ${agent} could not be started again`, {cause: this.#lostAgents.get(agent)});
    if (worker === undefined) throw new RangeError(`agent: ${String(agent)}; want what spawn() returned, and no agent that was retired`);
    return worker;
  }

  ask(agent, value, timeout) { return this.#send(this.#workerOf(agent), {kind: "message", agent, value}, {timeout}); }

  // Returns the questions that an agent is waiting on, directly or through the agents that it has asked.
  #awaitedQuestions(agent) {
    const askedBy = (one) => this.#workerByAgent.get(one)?.agents.get(one)?.asked ?? [];
    const questions = new Set(askedBy(agent));
    for (const {message} of questions) {
      for (const question of askedBy(message.agent)) questions.add(question);
    }
    return [...questions];
  }

  // Forwards one agent's question to another. `parent` is the id of the message that the asker is handling, or 0. If the target
  // is itself waiting for the asker, they would deadlock. In that case the request carries `ring`, and the target's worker
  // rejects it, unless the target has finished its current message by then.
  async #forwardQuestion(worker, {id, agent, to, value, parent}) {
    const {link} = worker;
    const answer = (outcome) => { if (worker.link === link) link.post({kind: "answer", id, ...outcome}); };
    try {
      const targetWorker = this.#workerOf(to);
      const state = parent === 0 ? undefined : worker.agents.get(agent);
      if (state) state.during = parent;
      const awaited = state ? this.#awaitedQuestions(to) : [];
      for (const question of awaited) {
        // After a worker died, this question may be queued behind requests that need its answer, so send it now.
        const {open, waiting} = question.worker, at = open ? waiting.indexOf(question) : -1;
        if (at >= 0) this.#sendFirst(waiting.splice(at, 1)[0]);
      }
      const isCycle = state && (to === agent || awaited.some(({message}) => message.agent === agent));
      const ring = isCycle ? {asker: agent, during: targetWorker.agents.get(to).during} : null;
      answer({value: await this.#send(targetWorker, {kind: "message", agent: to, value, ring}, {under: state?.asked ?? null, asker: worker})});
    } catch (error) {
      answer({error});
    }
  }

  retire(agent) {
    this.#assertOpen();
    return this.#forget(agent, new Error(`agent ${String(agent)} was retired`));
  }

  #forget(agent, reason) {
    const worker = this.#workerByAgent.get(agent);
    if (worker === undefined || this.#stopReason !== null) return false;
    this.#workerByAgent.delete(agent);
    worker.agents.delete(agent);
    for (const request of [...worker.sent, ...worker.waiting]) {
      if (request.message.agent === agent) this.#settle(request.id, reason);
    }
    worker.link.post({kind: "retire", agent});
    return true;
  }

  #onDeath(worker, reason) {
    if (this.#stopReason !== null) return;
    worker.link.stop();
    if (!worker.open) return this.#stop(new Error(`a worker cannot start: ${reason.message}`, {cause: reason}));
    if (++worker.failedRestarts > maxFailedRestarts) {
      return this.#stop(new Error(`a worker died ${worker.failedRestarts} times without an answer: ${reason.message}`, {cause: reason}));
    }
    ++this.restarts;
    const inFlight = [...worker.sent];
    const blamed = worker.alone;
    worker.sent.clear();
    worker.alone = null;
    // The agents on this worker are gone, so their questions are cancelled.
    for (const request of [...this.#requests.values()].filter(({asker}) => asker === worker)) this.#settle(request.id, reason);
    const toResend = [...inFlight.filter((request) => request !== blamed && this.#requests.has(request.id)), ...worker.waiting];
    // Each agent starts once, with its latest saved state.
    const spawns = new Map(toResend.filter(isSpawn).map((request) => [request.message.agent, request]));
    worker.waiting = toResend;
    worker.oneAtATime = true;
    this.#startThread(worker);
    for (const [agent, state] of worker.agents) {
      if (spawns.has(agent)) spawns.get(agent).message.saved = state.saved;
      else if (state.isCreated) this.#create(worker, agent, state).catch((problem) => { if (this.#forget(agent, problem)) this.#lostAgents.set(agent, problem); });
    }
    if (blamed !== null) this.#settle(blamed.id, new Error(`the worker died of this message, twice: ${reason.message}`, {cause: reason}));
  }

  // A worker that doesn't answer pings has hung, or exited silently, as happens in a browser when it runs out of memory.
  #checkForHangs() {
    for (const worker of this.#workers) {
      if (worker.sent.size === 0 && worker.open) continue;
      const limit = worker.open ? this.#options.turnLimit : Math.max(minStartTimeoutMs, this.#options.turnLimit);
      if (worker.pinged === 0) {
        worker.pinged = performance.now();
        worker.link.post({kind: "ping"});
      } else if (performance.now() - worker.pinged > limit) {
        this.#onDeath(worker, new Error(`it did not react for ${limit} ms (turnLimit)`));
      }
    }
  }

  #stop(reason) {
    if (this.#stopReason !== null) return [];
    this.#stopReason = reason;
    clearInterval(this.#watchdog);
    const stopped = this.#workers.map((worker) => worker.link.stop());
    this.#workers.forEach((worker) => worker.reject(reason));
    for (const {reject, timer: timeoutId} of this.#requests.values()) {
      clearTimeout(timeoutId);
      reject(reason);
    }
    this.#requests.clear();
    return stopped;
  }

  async close() { await Promise.all(this.#stop(new Error("these agents are closed"))); }
}
