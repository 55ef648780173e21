// The receiving side of a worker. It reads the frames of the main thread and of the other workers, puts messages into mailboxes,
// and sends answers back. Messages between its own agents take the same path, through a channel that is only a function call.
import {Backlog} from "./agent_backlog.mjs";
import {Frame, flushChannels, flushMessages} from "./agent_channel.mjs";
import {DeadlockDetector} from "./agent_deadlocks.mjs";
import {decodeError, encodeError, killedWorkerError, retiredError} from "./agent_errors.mjs";
import {MemoryBudget} from "./agent_memory.mjs";
import {Message, Peer, plainAsk} from "./agent_message.mjs";
import {Ordering} from "./agent_ordering.mjs";
import {Outbox} from "./agent_outbox.mjs";
import {Peers} from "./agent_peers.mjs";
import {Recovery} from "./agent_recovery.mjs";
import {bytesKeyOf} from "./agent_room.mjs";
import {AgentRunner} from "./agent_runner.mjs";
import {Scheduler} from "./agent_scheduler.mjs";
import {timers} from "./agent_timers.mjs";
import {DropCounter, StoppedAgents} from "./agent_undeliverable.mjs";
import {WorkerFlags} from "./agent_worker_flags.mjs";
import {LinkedQueue} from "./linked_queue.mjs";
import {copyOf, isSmall} from "./message_copy.mjs";

/**
 * @typedef {import("./agent_channel.mjs").Channel} Channel
 * @typedef {import("./agent_errors.mjs").EncodedError} EncodedError
 * @typedef {{sender: string, id: number}} AskId
 * @typedef {{agent: number, name: string, data: unknown, saved: unknown, savedIn: AskId | null}} Start
 * @typedef {object} HostOptions
 * @property {number} index
 * @property {number} size
 * @property {string} name
 * @property {string} mainName
 * @property {number | null} mailboxCapacity
 * @property {number} handlerTimeout
 * @property {number} memoryLimit
 * @property {Int32Array} [flags] the memory of this worker's WorkerFlags
 */

/** @param {string} message @returns {EncodedError} */
const tooDeepError = (message) => ({type: "Error", name: "Error", message: `${message}: it's nested too deeply for the receiving thread`, stack: undefined, fields: []});

const maxSpareMessages = 256;

/** The channel from a worker to itself. */
class LocalChannel {
  #host;
  lastMessageId = 0;
  postedCount = 0;

  /** @param {AgentHost} host */
  constructor(host) { this.#host = host; }

  /** @type {Channel["send"]} */
  send(room, id, value, _transfer, bytes) { this.#host.receiveLocal(room, id, value, bytes); }
  /** @type {import("./agent_channel.mjs").FrameHandler} */
  write(type, agent, id, value, extra) { this.#host.receive(this.#host.local, type, agent, id, value, extra); }
  /** @type {Channel["writeNow"]} */
  writeNow(type, agent, id, value) { this.write(type, agent, id, type === Frame.answer ? copyOf(value) : value, null); }
  /** @param {object} command */
  control(command) { this.write(Frame.control, 0, 0, command, null); }
  /** @type {Channel["free"]} */
  free(key, amount) { this.#host.outbox.receive(Frame.room, key, 0, amount); }
  shareCounter() {}
  flush() {}
}

export class AgentHost {
  /** @type {Map<number, AgentRunner>} */
  agents = new Map();
  /** Finished messages between neighbours, for reuse. V8 stores a pointer to an old object faster than one to a new object. @type {Message[]} */
  #spareMessages = [];
  recovery = new Recovery(this);
  ordering = new Ordering(this);
  #deadlocks = new DeadlockDetector(this);
  stoppedAgents = new StoppedAgents();
  #drops = new DropCounter((command) => this.tellMain(command));
  /** The previews of asks that wait with their senders (agent_outbox.mjs). @type {LinkedQueue<Message>} */
  #parked = new LinkedQueue();
  /** Whether a handler is on the stack, unless it has a neighbour's sent message. */
  isExecuting = false;
  #kinds;
  #limitsAsks;
  #received = 0;
  #lastUnknownAgent = 0;
  /** Whether the main thread believes that this worker is idle, and may let the program end. */
  #seemsIdle = false;

  /** @param {import("./serve.mjs").WorkerPlatform} platform @param {Channel} toMain @param {Record<string, any>} kinds @param {HostOptions} options */
  constructor(platform, toMain, kinds, {index, size, name, mainName, mailboxCapacity, handlerTimeout, memoryLimit, flags}) {
    this.platform = platform;
    this.toMain = toMain;
    this.flags = new WorkerFlags(flags);
    this.main = new Peer(mainName, toMain);
    this.local = new Peer(name, new LocalChannel(this));
    this.peers = new Peers(this, index, size);
    this.backlog = new Backlog(this, memoryLimit);
    const budget = this.budget = memoryLimit !== Infinity && platform.memory !== null ? new MemoryBudget(this, platform.memory, memoryLimit) : null;
    this.scheduler = new Scheduler(this.flags, size > 1 ? this.peers : null, platform.scope, () => {
      if (this.#seemsIdle) toMain.control({kind: "active"});
      this.#seemsIdle = false;
      if (budget === null) return;
      budget.check();
      budget.hasHandlerRun = true;
    });
    this.outbox = new Outbox(this.peers.channels, {index, size, mailboxCapacity, memoryLimit}, this.#drops);
    this.handlerTimeout = handlerTimeout;
    this.#kinds = kinds;
    this.#limitsAsks = mailboxCapacity !== null;
  }

  /** Handles one frame. @param {Peer} sender @param {number} type @param {number} agent @param {number} id @param {any} value @param {any} extra */
  receive(sender, type, agent, id, value, extra) {
    if (type === Frame.send || type === Frame.ask) {
      const options = extra === null || typeof extra === "number" ? plainAsk : extra, bytes = typeof extra === "number" ? extra : options.bytes;
      const message = new Message(sender, agent, id, value, type === Frame.ask ? options : null);
      if (bytes !== 0) this.backlog.add(message, bytes);
      ++this.#received;
      if (id > sender.lastReceivedId) sender.lastReceivedId = id;
      if (type === Frame.ask) sender.asks.set(id, message);
      else ++sender.receivedCount;
      if (!options.isParked) return this.#admit(message);
      this.#parked.push(message);
      this.#deadlocks.follow(message);
    } else if (type === Frame.cancel) {
      const message = sender.asks.get(id);
      if (message !== undefined) this.#cancel(message, decodeError(value));
    } else if (type === Frame.control) {
      this.#obey(sender, id, value);
    } else if (type === Frame.counter) {
      /** @type {Channel} */ (sender.channel).onCounter(agent, value);
    } else {
      if (id > sender.lastConfirmedId) sender.lastConfirmedId = id;
      this.outbox.receive(type, agent, id, value);
    }
  }

  /**
   * Handles a neighbour's sent message as receive() would, but without looking anything up.
   * @param {import("./agent_room.mjs").Room} room @param {number} id @param {unknown} value @param {number} bytes
   */
  receiveLocal(room, id, value, bytes) {
    if (room.runner === null || room.runner.isRemoved) room.runner = this.agents.get(room.agent) ?? null;
    if (room.runner === null) return this.receive(this.local, Frame.send, room.agent, id, value, bytes);
    const message = this.#spareMessages.pop() ?? new Message(this.local, 0, 0, undefined, null);
    message.agent = room.agent;
    message.id = id;
    message.value = value;
    message.room = room;
    if (bytes !== 0) this.backlog.add(message, bytes);
    room.runner.enqueue(message);
  }

  /** @param {Message} message a neighbour's sent message, which has been handled without a pause */
  recycle(message) {
    const isReferenced = message.cancellation !== null || message.awaited !== null;
    if (isReferenced || this.#spareMessages.length >= maxSpareMessages) return;
    message.value = undefined;
    this.#spareMessages.push(message);
  }

  /** Puts a message into its agent's mailbox, or runs a start. @param {Message} message */
  deliver(message) {
    const agent = this.agents.get(message.agent);
    // A neighbour that keeps sending to a missing agent has to wait for the event loop now and then, or it would block the worker.
    if (agent === undefined) return message.sender === this.local ? timers.defer(() => this.#bounce(message)) : this.#bounce(message);
    if (message.isStart) return agent.create(message, this.#kinds);
    agent.enqueue(message);
    if (message.ask !== null && message.ask.asker !== 0 && agent.current?.awaited?.size) this.#deadlocks.follow(message);
  }

  /** Takes a message out of its queue, and gives the room back to its sender. @param {Message} message */
  dequeue(message) {
    const isPreview = message.queue === this.#parked;
    message.queue?.remove(message);
    if (message.room !== null) this.outbox.freeLocalRoom(message.room);
    else if (message.ask === null ? !message.isStart : this.#limitsAsks && !isPreview) message.sender.channel.free(message.agent, 1);
  }

  /** Marks a message as dealt with. If it hasn't begun, it never will. @param {Message} message */
  settle(message) {
    message.isSettled = true;
    if (message.ask !== null) message.sender.asks.delete(message.id);
    if (message.queue !== null) this.#discard(message);
    this.recovery.end(message);
  }

  /**
   * Answers aren't batched. A neighbour's next turn could delay them for long, or kill the worker, and finished work would be repeated.
   * @param {Message} message @param {unknown} value
   */
  answer(message, value) {
    if (message.isSettled) return;
    try {
      this.#reply(message, Frame.answer, value);
    } catch (problem) {
      return this.reject(message, new Error(`the answer cannot be sent: ${encodeError(problem).message}`));
    }
    this.settle(message);
  }

  /** Rejects an ask, or drops any other message. @param {Message} message @param {unknown} reason */
  reject(message, reason) {
    if (message.isSettled) return;
    this.settle(message);
    if (message.ask !== null) this.#reply(message, Frame.failure, encodeError(reason));
  }

  /** Settles an ask that this worker has found to be cancelled or too late. @param {Message} message @param {Error} reason */
  expire(message, reason) {
    this.#cancel(message, reason);
    if (reason.name === "TimeoutError") this.#reply(message, Frame.expired, null);
  }

  /** @param {AgentRunner} runner @param {number} agent @param {unknown} value */
  save(runner, agent, value) {
    const {current} = runner, ask = current?.ask && current.sender !== this.local ? current : null;
    flushMessages();  // The saved state may say that earlier messages have been sent.
    const report = isSmall(value) ? null : {kind: "report", source: "save", agent, error: tooDeepError("the state cannot be saved")};
    this.toMain.writeNow(Frame.saved, agent, ask?.id ?? 0, value, report && [Frame.control, 0, 0, report, null], ask?.sender.name);
    if (ask !== null && ask.sender !== this.main) runner.savedIn = ask;
  }

  /** Posts a command, after the messages that agents have sent before. @param {{kind: string, error?: EncodedError} & Record<string, unknown>} command */
  tellMain(command) {
    flushMessages();
    this.toMain.control(command, command.error?.fields.length ? {...command, error: {...command.error, fields: []}} : null);
  }

  /** Posts what the dying worker still has, and what it was doing. */
  onExit() {
    const runners = [...this.agents.values()], {budget} = this;
    flushChannels();
    this.#drops.report();
    /** @type {import("./agent_blame.mjs").ExitState} */
    const state = {
      wasInHandler: this.isExecuting || (budget !== null && budget.isExceeded && budget.hasHandlerRun),
      runningCount: runners.filter(({current}) => current !== null).length, hasProgressed: runners.some(({hasProgressed}) => hasProgressed),
    };
    this.toMain.control({kind: "exit", state});
  }

  /** Stops all agents, and aborts their signals. Returns whether any of them may be cleaning up, and the messages that are left. @param {Error} reason */
  close(reason) {
    const runners = [...this.agents.values()], hasListeners = runners.some((runner) => runner.hasSignalListeners);
    this.peers.disconnect();
    this.ordering.discard();
    if (this.flags.isClosing) while (this.flags.pendingRemovals > 0) this.flags.onRemoval();
    const {routes, held} = this.outbox.close(reason, this.peers.all.map(({name}) => name));
    for (const agent of this.agents.keys()) this.recovery.forget(agent);
    const unfinished = runners.reduce((sum, runner) => sum + runner.countUnfinished(), held);
    const received = new Map([this.main, ...this.peers.all].map(({name, receivedCount}) => [name, receivedCount]));
    for (const runner of runners) runner.stop(reason);
    return {hasListeners, counts: {unfinished, routes, received}};
  }

  /** Gives back the room and the bytes of a message that will never begin. @param {Message} message */
  #discard(message) {
    this.dequeue(message);
    this.backlog.remove(message);
  }

  /** @param {Message} message */
  #admit(message) {
    if (message.sender === this.local) this.deliver(message);
    else this.recovery.admit(message);
  }

  /** Settles an ask whose sender no longer waits. @param {Message} message @param {unknown} reason */
  #cancel(message, reason) {
    const hasBegun = message.queue === null;
    this.settle(message);
    if (hasBegun) message.abort(reason);
  }

  /** @param {Message} message @param {number} type @param {any} value */
  #reply(message, type, value) {
    const {sender, agent, id} = message;
    if (sender === this.local) return sender.channel.writeNow(type, agent, id, value, null);
    if (message.debt !== null) this.backlog.remove(message);  // The bytes then go back in the same batch.
    if (this.peers.all.length > 1) flushMessages();  // An ask that has been answered isn't repeated, so its messages must be safe by then.
    if (sender === this.main) this.ordering.announceMessages(this.peers.all);
    const replacement = isSmall(value) ? null : type === Frame.answer ? tooDeepError("the answer cannot be sent") : {...value, fields: []};
    sender.channel.writeNow(type, agent, id, value, replacement && [Frame.failure, agent, id, replacement, null]);
    const runner = sender === this.main ? undefined : this.agents.get(agent);
    if (runner?.savedIn !== message) return;
    // After a crash, the agent then doesn't have to wait for the sender's word that this ask won't be repeated (agent_recovery.mjs).
    runner.savedIn = null;
    this.toMain.controlLater({kind: "answered", agent});
  }

  /** Refuses a message to an agent that doesn't exist. @param {Message} message */
  #bounce(message) {
    const {agent} = message, reason = this.stoppedAgents.errorFor(agent), isNew = agent !== this.#lastUnknownAgent;
    this.#discard(message);
    this.reject(message, reason);
    if (message.ask !== null) return;
    // Only a stopped agent's messages are all counted. A stream of messages to any other gets one report.
    this.#lastUnknownAgent = agent;
    if (isNew || this.stoppedAgents.agents.has(agent)) this.#drops.add(agent, reason);
    if (isNew) this.#drops.report();
  }

  /** @param {Peer} sender @param {number} id @param {any} command */
  #obey(sender, id, command) {
    switch (command.kind) {
      case "start": return this.deliver(this.#prepareStart(command, 0));
      case "restore":
        for (const address of command.peers) this.peers.connect(address);
        for (const [agent, error] of command.stoppedAgents) this.stoppedAgents.add(agent, error && decodeError(error));
        this.recovery.restore(command.starts.map((/** @type {Start} */ start) => this.#prepareStart(start, -1)), command.isolation);
        return this.peers.sleep();
      case "stopped": return this.#onStopped(command.agent, decodeError(command.error));
      case "remove": return this.#remove(command);
      case "reconnect": return this.#reconnect(command);
      case "repeated": return this.recovery.onRepeated(sender);
      case "unpark": return this.#unpark(sender, sender.asks.get(id), command);
      case "waitFor": return this.ordering.waitFor(this.peers.all[command.index], id);
      case "probe": return this.#deadlocks.follow(sender.asks.get(id), command.probe);
      case "breakCycle": return this.#deadlocks.breakCycle(command.victim);
      case "status": return this.#reportStatus(command.isDraining);
      case "stats": return this.#reportStats();
    }
  }

  /** An ask has left its sender. @param {Peer} sender @param {Message | undefined} message its preview @param {{agent: number, value: unknown, bytes: number}} command */
  #unpark(sender, message, {agent, value, bytes}) {
    if (message?.queue !== this.#parked) {  // It has been rejected meanwhile, to break a cycle.
      if (this.#limitsAsks) sender.channel.free(agent, 1);
      if (bytes !== 0) sender.channel.free(bytesKeyOf(this.peers.index), bytes);
      return;
    }
    message.value = value;
    if (bytes !== 0) this.backlog.add(message, bytes);
    this.#parked.remove(message);
    this.#admit(message);
  }

  /** @param {boolean} isDraining whether handlers count even if their asks have been cancelled */
  #reportStatus(isDraining) {
    let isIdle = !this.recovery.isHolding && this.outbox.isIdle;
    for (const agent of this.agents.values()) if (!(isIdle &&= isDraining ? agent.isIdle : !agent.hasOpenMessages)) break;
    if (isIdle) this.#drops.report();
    this.#seemsIdle = isIdle;
    this.toMain.control({kind: "status", activity: isIdle ? this.#received + this.outbox.nextId : null});
  }

  #reportStats() {
    const mailboxes = new Map([...this.agents].map(([agent, {mailbox}]) => [agent, mailbox.count()]));
    this.toMain.control({kind: "stats", memory: this.platform.memory?.read() ?? null, mailboxes});
  }

  /** @param {Start} start @param {number} id */
  #prepareStart(start, id) {
    const runner = this.agents.get(start.agent) ?? new AgentRunner(this);
    this.agents.set(start.agent, runner);
    return runner.start = new Message(this.main, start.agent, id, start, null);
  }

  /** An agent on any worker has failed for good. @param {number} agent @param {Error} reason */
  #onStopped(agent, reason) {
    this.stoppedAgents.add(agent, reason);
    this.outbox.reject([...this.outbox.waiting].filter((request) => request.agent === agent), reason);
  }

  /** @param {{agent: number, error: EncodedError | null}} command has no error if the agent was retired */
  #remove({agent, error}) {
    const runner = this.agents.get(agent), reason = error === null ? retiredError(agent) : decodeError(error);
    this.flags.onRemoval();
    if (runner === undefined) return;
    this.agents.delete(agent);
    runner.isRemoved = true;
    runner.stop(reason);
    for (let message; (message = runner.mailbox.first) !== null;) {
      if (message.ask === null) this.#drops.add(agent, reason);
      this.reject(message, reason);
    }
    this.#drops.report();
    this.recovery.forget(agent);
  }

  /**
   * Another worker has died. If it's abandoned, it has no agents, and can't even load its script to say so.
   * @param {{address: import("./agent_link.mjs").PeerAddress, error: EncodedError, culprit: import("./agent_blame.mjs").Culprit | null, isAbandoned: boolean}} command
   */
  #reconnect({address, error, culprit, isAbandoned}) {
    const reason = decodeError(error), askerDied = new Error(`the asking agent's worker died: ${reason.message}`);
    let isDone = false;
    this.peers.reconnect(address, ({peer: old, channel}) => {
      const unsent = channel.close();
      this.outbox.repeatAsks(address.index, isAbandoned ? [] : unsent, ({agent, id}) => {
        if (isAbandoned) return this.stoppedAgents.errorFor(agent);
        return culprit?.sender === this.local.name && culprit.id === id ? killedWorkerError(reason, culprit) : null;
      });
      // The asker may never have meant to wait, so its asks still run. Their signals let handlers skip work that nobody needs.
      for (const message of [...old.asks.values()]) {
        if (message.queue === null || message.queue === this.#parked) this.#cancel(message, askerDied);
        else message.abort(askerDied);
      }
      this.recovery.onRepeated(old);
      this.peers.sleep();  // The dead worker may have cleared the flag without waking this one.
      isDone = true;
      this.ordering.resume();
    });
    // The main thread's next frames may make agents send to the new worker.
    this.ordering.holdUntil(() => isDone);
  }
}
