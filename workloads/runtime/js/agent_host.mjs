// The receiving side of a worker. It reads the frames of the main thread and of the other workers, puts messages into mailboxes,
// and sends answers back. Messages between its own agents take the same path, through a channel that is only a function call.
import {Channel, Frame, defer, readBatch, workerIndexOf} from "./agent_channel.mjs";
import {DeadlockDetector} from "./agent_deadlocks.mjs";
import {decodeError, encodeError, killedWorkerError, retiredError, unknownAgentError} from "./agent_errors.mjs";
import {Message, Peer, plainAsk} from "./agent_message.mjs";
import {Ordering} from "./agent_ordering.mjs";
import {Outbox} from "./agent_outbox.mjs";
import {Recovery} from "./agent_recovery.mjs";
import {AgentRunner} from "./agent_runner.mjs";
import {Scheduler} from "./agent_scheduler.mjs";
import {copyOf} from "./message_copy.mjs";

/**
 * @typedef {import("./agent_errors.mjs").EncodedError} EncodedError
 * @typedef {{agent: number, name: string, data: unknown, saved: unknown}} Start
 * @typedef {object} HostOptions
 * @property {number} index
 * @property {number} size
 * @property {string} name
 * @property {string} mainName
 * @property {number | null} mailboxCapacity
 * @property {number} handlerTimeout
 * @property {Int32Array | null} [removals] counts the commands to remove an agent that the main thread has posted
 */

const maxSpareMessages = 256;

/** The channel from a worker to itself. */
class LocalChannel {
  #host;
  lastMessageId = 0;

  /** @param {AgentHost} host */
  constructor(host) { this.#host = host; }

  /** @type {Channel["send"]} */
  send(room, id, value) { this.#host.receiveLocal(room, id, value); }
  /** @type {import("./agent_channel.mjs").FrameHandler} */
  write(type, agent, id, value, extra) { this.#host.receive(this.#host.local, type, agent, id, value, extra); }
  /** @type {import("./agent_channel.mjs").FrameHandler} */
  writeNow(type, agent, id, value, extra) { this.write(type, agent, id, type === Frame.answer ? copyOf(value) : value, extra); }
  /** @param {object} command */
  control(command) { this.write(Frame.control, 0, 0, command, null); }
  /** @param {number} agent */
  freeRoom(agent) { this.#host.outbox.receive(Frame.room, agent, 0, 1); }
  transfer() {}
  flush() {}
  close() {}
}

export class AgentHost {
  /** @type {Map<number, AgentRunner>} */
  agents = new Map();
  /** Finished messages between neighbours, for reuse. V8 stores a pointer to an old object faster than one to a new object. @type {Message[]} */
  #spareMessages = [];
  recovery = new Recovery(this);
  ordering = new Ordering(this);
  #deadlocks = new DeadlockDetector(this);
  /** The reason why each agent has failed for good. @type {Map<number, EncodedError>} */
  #lostAgents = new Map();
  /** @type {Peer[]} */
  #workers;
  /** @type {import("./agent_channel.mjs").ChannelLike[]} */
  #channels;
  #kinds;
  #limitsAsks;
  #received = 0;
  #lastUnknownAgent = 0;

  /** @param {Channel} toMain @param {Record<string, any>} kinds @param {HostOptions} options */
  constructor(toMain, kinds, {index, size, name, mainName, mailboxCapacity, handlerTimeout, removals}) {
    this.scheduler = new Scheduler(removals);
    this.main = new Peer(mainName, toMain);
    this.local = new Peer(name, new LocalChannel(this));
    this.#workers = Array.from({length: size}, (_, i) => (i === index ? this.local : new Peer("", new Channel())));
    this.#channels = this.#workers.map(({channel}) => channel);
    this.outbox = new Outbox(this.#channels, mailboxCapacity);
    this.handlerTimeout = handlerTimeout;
    this.#kinds = kinds;
    this.#limitsAsks = mailboxCapacity !== null;
  }

  /** Returns the thread on which an agent lives. @param {number} agent @returns {Peer} */
  peerOf(agent) { return this.#workers[workerIndexOf(agent, this.#workers.length)]; }

  /** Handles one frame. @param {Peer} sender @param {number} type @param {number} agent @param {number} id @param {any} value @param {any} extra */
  receive(sender, type, agent, id, value, extra) {
    if (type === Frame.send || type === Frame.ask) {
      const message = new Message(sender, agent, id, value, type === Frame.ask ? extra ?? plainAsk : null);
      ++this.#received;
      sender.lastReceivedId = id;
      if (type === Frame.ask) sender.asks.set(id, message);
      if (sender === this.local || !(this.recovery.isActive || extra?.isRepeated)) return this.deliver(message);
      this.recovery.hold(message);
      this.recovery.advance();
    } else if (type === Frame.cancel) {
      if (sender.asks.has(id)) this.cancel(sender.asks.get(id), decodeError(value));
    } else if (type === Frame.control) {
      this.#obey(sender, id, value);
    } else {
      if (id > sender.lastConfirmedId) sender.lastConfirmedId = id;
      this.outbox.receive(type, agent, id, value);
    }
  }

  /** Handles a neighbour's sent message as receive() would, but without looking anything up. @type {Channel["send"]} */
  receiveLocal(room, id, value) {
    if (room.runner === null || room.runner.isRemoved) room.runner = this.agents.get(room.agent) ?? null;
    if (room.runner === null || this.recovery.isActive) return this.receive(this.local, Frame.send, room.agent, id, value, null);
    const message = this.#spareMessages.pop() ?? new Message(this.local, 0, 0, undefined, null);
    message.agent = room.agent;
    message.id = id;
    message.value = value;
    message.room = room;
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
    if (agent === undefined) return message.sender === this.local ? defer(() => this.#bounce(message)) : this.#bounce(message);
    if (message.sender === null) return void agent.create(message, this.#kinds);
    agent.enqueue(message);
    // The sender may wait for an agent whose start is still being held.
    if (this.recovery.isActive && agent.start?.queue) this.recovery.release(agent.start);
    if (message.ask !== null && message.ask.asker !== 0 && agent.current?.awaited?.size > 0) this.#deadlocks.follow(message);
  }

  /** Takes a message out of its queue, and gives the room back to its sender. @param {Message} message */
  dequeue(message) {
    message.queue?.remove(message);
    if (message.room !== null) this.outbox.freeRoom(message.room, 1);
    else if (message.sender !== null && (message.ask === null || this.#limitsAsks)) message.sender.channel.freeRoom(message.agent);
  }

  /** Marks a message as dealt with. If it hasn't begun, it never will. @param {Message} message */
  settle(message) {
    message.isSettled = true;
    if (message.ask !== null) message.sender.asks.delete(message.id);
    if (message.queue !== null) this.dequeue(message);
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
      return this.reject(message, new Error(`the answer cannot be sent: ${problem.message}`));
    }
    this.settle(message);
  }

  /** Rejects an ask, or drops any other message. @param {Message} message @param {unknown} reason */
  reject(message, reason) {
    if (message.isSettled) return;
    this.settle(message);
    if (message.ask !== null) this.#reply(message, Frame.failure, encodeError(reason));
  }

  /** Settles an ask whose sender no longer waits. @param {Message} message @param {unknown} reason */
  cancel(message, reason) {
    const hasBegun = message.queue === null;
    this.settle(message);
    if (hasBegun) message.abort(reason);
  }

  /** Reports an error that no caller gets. @param {string} source @param {number} agent @param {unknown} error */
  report(source, agent, error) { this.main.channel.control({kind: "report", source, agent, error: encodeError(error)}); }

  /** @param {Message} message @param {number} type @param {unknown} value */
  #reply({sender, agent, id}, type, value) {
    if (sender === this.main) this.ordering.announceMessages(this.#workers);
    sender.channel.writeNow(type, agent, id, value, null);
  }

  /** Refuses a message to an agent that doesn't exist. @param {Message} message */
  #bounce(message) {
    const {agent} = message, reason = this.#lostAgents.has(agent) ? decodeError(this.#lostAgents.get(agent)) : unknownAgentError(agent);
    this.dequeue(message);
    this.reject(message, reason);
    if (message.ask !== null || agent === this.#lastUnknownAgent) return;
    this.#lastUnknownAgent = agent;  // A stream of messages gets one report.
    this.report("undeliverable", agent, reason);
  }

  /** @param {Peer} sender @param {number} id @param {any} command */
  #obey(sender, id, command) {
    switch (command.kind) {
      case "start": return this.deliver(this.#prepareStart(command));
      case "restore":
        this.#lostAgents = command.lostAgents;
        for (const start of command.starts) this.recovery.hold(this.#prepareStart(start));
        return this.recovery.advance();
      case "remove": return this.#remove(command);
      case "connect": return this.#connect(command);
      case "waitFor": return this.ordering.waitFor(this.#workers[command.index], id);
      case "probe": return this.#deadlocks.follow(sender.asks.get(id), command.probe);
      case "breakCycle": return this.#deadlocks.breakCycle(command.victim);
      case "status": {
        const isIdle = !this.recovery.isActive && [...this.agents.values()].every((agent) => agent.isIdle) && this.outbox.isIdle;
        return sender.channel.control({kind: "status", activity: isIdle ? this.#received + this.outbox.nextId : null});
      }
    }
  }

  /** @param {Start} start */
  #prepareStart(start) {
    if (!this.agents.has(start.agent)) this.agents.set(start.agent, new AgentRunner(this));
    return this.agents.get(start.agent).start = new Message(null, start.agent, 0, start, null);
  }

  /** @param {{agent: number, error: EncodedError | null, isLost: boolean}} command has no error if the agent was retired */
  #remove({agent, error, isLost}) {
    const runner = this.agents.get(agent), reason = error === null ? retiredError(agent) : decodeError(error);
    this.scheduler.onRemoval();
    if (isLost) this.#lostAgents.set(agent, error);
    if (runner === undefined) return;
    this.agents.delete(agent);
    runner.isRemoved = true;
    runner.stop(reason);
    while (runner.mailbox.first !== null) this.reject(runner.mailbox.first, reason);
  }

  /**
   * Opens the channel to another worker. If there was one before, that worker has died.
   * @param {{index: number, name: string, port: any, death?: {error: EncodedError, sender?: string, id?: number}}} command
   */
  #connect({index, name, port, death}) {
    const old = this.#workers[index], isRestart = old.port !== null;
    const channel = isRestart ? new Channel() : /** @type {Channel} */ (old.channel);
    const peer = this.#workers[index] = new Peer(name, channel);
    peer.port = port;
    this.#channels[index] = channel;
    channel.connect((batch, transfer) => port.postMessage(batch, transfer));
    const handle = this.receive.bind(this, peer);
    const read = (/** @type {unknown} */ batch) => {
      if (this.#workers[index] !== peer) return;
      readBatch(batch, handle);
      this.ordering.resume();
    };
    if (port.on) port.on("message", read);  // Node's own interface saves creating an event for each batch.
    else port.onmessage = (/** @type {MessageEvent} */ {data}) => read(data);
    if (!isRestart) return;
    old.channel.close();
    old.port.close();
    const reason = decodeError(death.error);
    if (death.sender === this.local.name) this.outbox.reject(({id}) => id === death.id, killedWorkerError(reason));
    this.outbox.repeatAsks(index);
    for (const message of [...old.asks.values()]) this.cancel(message, new Error(`the asking agent's worker died: ${reason.message}`));
  }
}
