// Types for `import "swarmperf"`. On invalid input, functions and methods throw a TypeError or RangeError that names the
// argument. Those that return a promise reject with it.
/// <reference lib="esnext.disposable" />

/** Numeric input. A typed array is copied in bulk, a plain array element by element. */
export type Numbers = ArrayLike<number>;
export type Activation = "identity" | "relu" | "sigmoid" | "tanh";

export interface NetworkPlan {
  /** The sizes of the layers, input first: two or more, each 1 to 65536. */
  widths: readonly number[];
  /** The activation of each hidden layer. The output layer uses softmax. Default: "relu". */
  hidden?: Activation;
  /** The maximum number of rows computed at once, and so the largest batch for train(). Default: 64. */
  batchMax?: number;
  /** Seeds the initial weights. The same seed gives the same network on every machine. Default: 1. */
  seed?: number;
}

export interface Training {
  /** The learning rate. Default: 0.1. */
  rate?: number;
  /** The optimiser. Momentum and Adam keep state between steps. Default: "descent". */
  rule?: "descent" | "momentum" | "adam";
}

/** A classifier made of dense layers. */
export interface Network extends Disposable {
  readonly widths: number[];
  /** Returns the probability of each class for each row of `inputs`, in row-major order. */
  predict(inputs: Numbers): Float32Array;
  /** Runs one training step on a batch. Labels are class indexes. Returns the loss before the step. */
  train(inputs: Numbers, labels: Numbers, training?: Training): number;
  /** Returns a layer's weights, with a row for each input. Layers are numbered from 0. */
  weights(layer: number): Float32Array;
  bias(layer: number): Float32Array;
  setLayer(layer: number, weights: Numbers, bias: Numbers): void;
  /** Returns the network as a safetensors file, which loadNetwork() and Python can read. */
  save(): Uint8Array;
  /** Frees the memory. It's safe to call this again, but any other method then throws an Error. */
  close(): void;
}

/** Floats that stay in WebAssembly's memory. Only the object that allocated them can compute with them. */
export interface WasmArray extends Disposable {
  readonly length: number;
  /** Copies numbers in, starting at `offset`. */
  write(values: Numbers, offset?: number): this;
  /** Copies the numbers out, into a new array or into `out`, which must have the same length. */
  read(out?: Float32Array): Float32Array;
  /** Returns a part of this array that shares its memory. Closing the part frees nothing. */
  subarray(begin?: number, end?: number): WasmArray;
  /** Frees the memory. Any later use of the array or its parts throws an Error. */
  close(): void;
}

/** A k x n matrix, stored in the order in which multiply() reads it. */
export interface PackedMatrix extends Disposable {
  readonly k: number;
  readonly n: number;
  close(): void;
}

export type Operand = Numbers | WasmArray;
/** An array for the result. It must have the result's length, and may overlap the inputs. */
export type Output = Float32Array | WasmArray;

/** Operations on whole arrays. Matrices are dense and row-major. An operation returns `out` if it's given, and otherwise a new array. */
export interface Arrays extends Disposable {
  /** The most threads that multiply() uses, with the caller's. It's 1 in browsers, and falls to 1 if threads can't be started. */
  readonly threads: number;
  /** Returns an array of zeros, or a copy of the numbers, which operations use without copying it. */
  allocate(lengthOrValues: number | Numbers): WasmArray;
  /** Copies a k x n matrix for repeated products. */
  pack(b: Operand, sizes: {k: number; n: number}): PackedMatrix;
  map<Out extends Output>(values: Operand, how: "relu" | "sigmoid" | "tanh", options: {out: Out}): Out;
  map(values: Operand, how: "relu" | "sigmoid" | "tanh"): Float32Array;
  /** The maximum of an empty array is -Infinity, and NaN is skipped. */
  reduce(values: Operand, how: "sum" | "max"): number;
  /** Returns the sum of a[i] * b[i]. */
  dot(a: Operand, b: Operand): number;
  /** Multiplies the m rows of `a` by a packed matrix, on the calling thread. By default, m follows from the length of `a`. */
  multiply<Out extends Output>(a: Operand, b: PackedMatrix, sizes: {m?: number; n?: number; k?: number; out: Out}): Out;
  multiply(a: Operand, b: PackedMatrix, sizes?: {m?: number; n?: number; k?: number}): Float32Array;
  /**
   * Computes `count` products of an m x k and a k x n matrix. The matrices are stored consecutively. Under Node, several threads
   * compute a product whose sizes are 128 to 16384, if m * n * k is at least 2^26. Its last digits may then differ from those of
   * one thread.
   */
  multiply<Out extends Output>(a: Operand, b: Operand, sizes: {m: number; n: number; k: number; count?: number; out: Out}): Out;
  multiply(a: Operand, b: Operand, sizes: {m: number; n: number; k: number; count?: number}): Float32Array;
  /** Each inner point becomes centre times itself plus edge times the sum of its four neighbours. */
  stencil<Out extends Output>(grid: Operand, sizes: {rows: number; columns: number; centre: number; edge: number; out: Out}): Out;
  stencil(grid: Operand, sizes: {rows: number; columns: number; centre: number; edge: number}): Float32Array;
  /** Merges up to 64 gradients, or other arrays of equal length, element-wise. "trimmed" drops the `trim` smallest and largest values. */
  merge<Out extends Output>(gradients: readonly Operand[], how: "mean" | "median" | "trimmed", options: {trim?: number; out: Out}): Out;
  merge(gradients: readonly Operand[], how?: "mean" | "median" | "trimmed", options?: {trim?: number}): Float32Array;
  /** Returns the total stake of those who voted yes. */
  tally(votes: ArrayLike<boolean | 0 | 1>, stakes: Numbers): number;
  close(): void;
}

export interface Transfer {
  from: number;
  to: number;
  amount: bigint;
  operation?: "transfer" | "message" | "task" | "spawn";
  priority?: "low" | "normal" | "high" | "urgent";
}

/** Accounts with integer balances up to 2^63 - 1. Account 0 is the treasury, which receives the fees. */
export interface Ledger extends Disposable {
  open(amount: bigint): number;
  balance(account: number): bigint;
  /** Pays the amount and its fee, or neither. Returns "none", or why it was refused. */
  perform(transfer: Transfer): "none" | "unknown_account" | "self_transfer" | "overdraft" | "overflow";
  /** Returns what the sender pays on top of the amount. */
  fee(transfer: Omit<Transfer, "from" | "to">): bigint;
  /** Returns the number of accounts, including the treasury. */
  accounts(): number;
  /** Returns all balances, for loadLedger(). */
  save(): Uint8Array;
  supply(): bigint;
  /** Adds up the current balances of all accounts. */
  audit(): bigint;
  close(): void;
}

export interface Hashes extends Disposable {
  /** Returns the 32-byte digest. */
  sha256(message: Uint8Array): Uint8Array;
  /** Hashes consecutive messages of `size` bytes each. Returns 32 bytes for each. */
  digests(messages: Uint8Array, size: number): Uint8Array;
  close(): void;
}

/** Agents that share one network (784-256-128-10), and answer on the calling thread. */
export interface Swarm extends Disposable {
  /** Returns null if all agent slots (`seats`) are in use. */
  spawn(): number | null;
  /** Takes 784 inputs for each agent, and returns 10 probabilities for each. */
  ask(agents: readonly number[], inputs: Numbers): Float32Array;
  retire(agent: number): boolean;
  close(): void;
}

export interface SendOptions {
  /** Buffers within the message that are moved instead of copied. The sender can't use them afterwards. */
  transfer?: readonly object[];
}

/** A message that is cancelled before it has begun never runs. If it's running, its handler's `self.signal` aborts. */
export interface AskOptions {
  /** Milliseconds after which the call rejects with a TimeoutError. */
  timeout?: number;
  /** The call rejects with the signal's reason. */
  signal?: AbortSignal;
}

/** Agents that talk a lot are faster on the same worker. Give at most one of these. */
export interface SpawnOptions {
  /** The index of the worker, from 0 to `agents.workers` - 1. */
  worker?: number;
  /** An agent whose worker the new one shares. */
  near?: number;
}

/** A worker holds 85 % of its `memoryLimit` or more, after a garbage collection. Sizes are in bytes. */
export interface MemoryPressure {
  /** The index of the worker. */
  worker: number;
  memory: number;
  limit: number;
}

export interface WorkerStats {
  /** The bytes that count towards `memoryLimit`, and garbage. It's null in browsers, and if the worker didn't answer. */
  memory: number | null;
  restarts: number;
}

export interface AgentStats {
  agent: number;
  kind: string;
  /** The index of its worker. */
  worker: number;
  /** The number of messages that wait for the agent, on its worker or on the main thread. It's null if the worker didn't answer. */
  mailbox: number | null;
  /** How often the agent itself failed and was restarted. Its worker's restarts don't count. */
  restarts: number;
}

export interface AgentsStats {
  workers: WorkerStats[];
  agents: AgentStats[];
}

/** An agent's context. It's the second argument of the function that creates the agent. */
export interface Self<Saved = unknown> {
  readonly agent: number;
  /** The last value passed to save() if the agent has been restarted; otherwise undefined. */
  readonly saved: Saved | undefined;
  /** Aborts when the current message is cancelled or times out. Outside a handler, it aborts when the agent fails, is retired or is closed. */
  readonly signal: AbortSignal;
  /** Identifies the current message, and stays the same if an ask is repeated. It's undefined outside a handler. */
  readonly messageId: string | undefined;
  save(value: Saved): void;
  /** Sets the function that drops data when the worker nears its `memoryLimit`. It runs between turns, also while a handler awaits something. */
  onMemoryPressure(listener: (pressure: MemoryPressure) => unknown): void;
  /** Like Agents.send(), but a message to an agent that no longer exists is dropped, and reported to `onError`. */
  send(agent: number, message?: unknown, options?: SendOptions): boolean;
  /** Rejects if the receiver has failed too often, and has been stopped. */
  sendWhenRoom(agent: number, message?: unknown, options?: SendOptions & AskOptions): Promise<void>;
  /** Asks another agent. Rejects if that one has asked this agent, directly or through others, and waits for the answer. */
  ask(agent: number, message: unknown, options?: AskOptions): Promise<any>;
}

/** A function that the script exports to create an agent. It returns the agent's handler, which gets one message at a time. */
export type Kind = (data: any, self: Self<any>) => ((message: any) => unknown) | Promise<(message: any) => unknown>;

export interface ErrorContext {
  /**
   * - "handler": a handler threw on a sent message. The agent is restarted.
   * - "handlerTimeout": a handler took longer than that option allows. Its ask rejects, and the agent is restarted.
   * - "start": an agent failed while it was restarting. It's restarted again, unless it killed its worker.
   * - "worker": a worker died, hung, or couldn't load the script again. It's restarted with all its agents.
   * - "undeliverable": sent messages were dropped, because their agent is retired, stopped or unknown, or they exceed `memoryLimit`. Of a
   *   stream to a retired or unknown agent, only the first is reported.
   * - "close": close() stopped the agents before they had finished all sent messages. This comes once, before close() resolves.
   * - "save": a state was nested too deeply to be copied. The earlier state stays.
   * - "unhandledRejection", "cancelledHandler", "memoryPressure" and "cleanup" have no consequences: a promise that nothing awaited was rejected,
   *   a handler threw after its ask was cancelled, the listener for memory pressure threw, or an agent threw after close().
   */
  source: "handler" | "handlerTimeout" | "cancelledHandler" | "start" | "unhandledRejection" | "undeliverable" | "save" | "memoryPressure" | "worker"
    | "cleanup" | "close";
  /** It's undefined for the sources "unhandledRejection", "worker", "cleanup" and "close". */
  agent: number | undefined;
  /** A sentence about what happened, and what was done about it. */
  description: string;
  /** For the sources "undeliverable" and "close", the number of sent messages that were dropped since the last report. */
  dropped?: number;
}

export interface AgentsPlan {
  /** The URL of the module that exports the kinds of agents. */
  script?: string | URL;
  /** An alternative to `script`, for bundlers: starts a worker whose script calls serve() from "swarmperf/worker". */
  worker?: () => unknown;
  /** Default: one for each core. */
  workers?: number;
  /** Milliseconds after which an unresponsive worker is restarted. Default: 60000. */
  turnLimit?: number;
  /** Milliseconds after which an agent is restarted if its handler's promise hasn't settled. Default: Infinity. */
  handlerTimeout?: number;
  /** Milliseconds that agents get for cleaning up, after close() has aborted their signals. Default: 2000. */
  cleanupTimeout?: number;
  /** The number of messages that each thread may have waiting for one agent. Default: 1024 for send(), and no limit for ask(). */
  mailboxCapacity?: number;
  /**
   * How often an agent or a worker is restarted within a minute. After a further failure, the agent or the worker's agents are stopped.
   * Default: 3, but an agent's failures within five seconds count as one, and a worker's death of a message doesn't count.
   */
  maxRestarts?: number;
  /**
   * The bytes that each worker may hold, from 16e6 up. A worker that holds more is restarted, and messages wait with their senders before they
   * fill it. Browsers refuse this option. Default: Infinity.
   */
  memoryLimit?: number;
  /** Is called when a worker holds 85 % of `memoryLimit`, and again as it grows. */
  onMemoryPressure?: (pressure: MemoryPressure) => void;
  /** Gets the errors that no caller gets. Default: they're printed with console.error(). */
  onError?: (error: Error, context: ErrorContext) => void;
}

/** Agents that run your code on worker threads. Messages are copied, as by structuredClone(). */
export interface Agents extends AsyncDisposable {
  readonly workers: number;
  /** The number of times that a worker died and was restarted. */
  readonly restarts: number;
  /** Starts an agent, and resolves to its number, which may be sent to other agents. By default, it goes to the worker that has the fewest. */
  spawn(kind: string, data?: unknown, options?: SpawnOptions): Promise<number>;
  /** Delivers a message at most once, in order for each sender. Returns false, and sends nothing, if the mailbox is full. */
  send(agent: number, message?: unknown, options?: SendOptions): boolean;
  /** Resolves when the message has been sent. */
  sendWhenRoom(agent: number, message?: unknown, options?: SendOptions & AskOptions): Promise<void>;
  /** Rejects with a copy of the agent's error, or with a MailboxFullError. */
  ask(agent: number, message?: unknown, options?: AskOptions): Promise<any>;
  /** Stops an agent, and rejects its unanswered messages. Returns false if there is no such agent. */
  retire(agent: number): boolean;
  /** Returns the state of each worker and agent. It waits a second at most for a worker that's busy. */
  stats(): Promise<AgentsStats>;
  /**
   * Refuses new messages, and lets the agents finish theirs for `drain` milliseconds. Default: 5000; `true` is no limit, and `false` is 0.
   * Then it rejects unanswered asks, reports the number of dropped messages to `onError`, aborts the agents' signals, lets them clean up, and
   * stops the workers. A call without `drain` ends a drain that has no limit at once.
   */
  close(options?: {drain?: number | boolean}): Promise<void>;
}

declare const handler: unique symbol;
/** An agent's number, with the types of its messages and answers. */
export type Address<Message, Answer> = number & {readonly [handler]: (message: Message) => Answer};
/** The type that spawn() returns for a kind of agent. */
export type AddressOf<K> = K extends (...args: any[]) => infer Created
  ? Awaited<Created> extends (message: infer Message) => infer Answer ? Address<Message, Awaited<Answer>> : never : never;
type DataOf<K> = K extends (data: infer Data, ...rest: any[]) => unknown
  ? (undefined extends Data ? [data?: Data, options?: SpawnOptions] : [data: Data, options?: SpawnOptions]) : never;
type MessageOf<To, Options> = To extends Address<infer Message, unknown>
  ? (undefined extends Message ? [message?: Message, options?: Options] : [message: Message, options?: Options]) : never;

/** Agents whose kinds, data, messages and answers are checked against the script's exports. */
export interface TypedAgents<Kinds> extends Omit<Agents, "spawn" | "send" | "sendWhenRoom" | "ask"> {
  spawn<Name extends keyof Kinds & string>(kind: Name, ...data: DataOf<Kinds[Name]>): Promise<AddressOf<Kinds[Name]>>;
  send<To extends Address<never, unknown>>(agent: To, ...message: MessageOf<To, SendOptions>): boolean;
  sendWhenRoom<To extends Address<never, unknown>>(agent: To, ...message: MessageOf<To, SendOptions & AskOptions>): Promise<void>;
  ask<To extends Address<never, unknown>>(agent: To, ...message: MessageOf<To, AskOptions>): Promise<ReturnType<To[typeof handler]>>;
}

/** Multiplies large matrices on several threads that share memory. It computes C = A B for one shape, any number of times. */
export interface Multiplier extends AsyncDisposable {
  /** m x k; fill it before run(). */
  readonly a: Float32Array;
  /** k x n. */
  readonly b: Float32Array;
  /** m x n; the next run() overwrites it. */
  readonly c: Float32Array;
  /** Resolves when c is complete. Only one run may be active at a time. */
  run(): Promise<void>;
  close(): Promise<void>;
}

export function createNetwork(plan: NetworkPlan): Promise<Network>;
/** Loads a network from the bytes that save() returned. */
export function loadNetwork(bytes: ArrayBuffer | ArrayBufferView, options?: {batchMax?: number}): Promise<Network>;
/** `threads` limits multiply() under Node. Default: the number of cores, at most 8, and 1 inside a worker. */
export function createArrays(plan?: {threads?: number}): Promise<Arrays>;
export function createLedger(): Promise<Ledger>;
/** Loads a ledger from the bytes that save() returned. Its accounts keep their numbers. */
export function loadLedger(bytes: ArrayBuffer | ArrayBufferView): Promise<Ledger>;
export function createHashes(): Promise<Hashes>;
export function createSwarm(plan?: {seats?: number; warm?: number; seed?: number}): Promise<Swarm>;
/** For stricter types, name the script: `createAgents<typeof import("./kinds.mjs")>({script})`. */
export function createAgents<Kinds = never>(
  plan: AgentsPlan & ({script: string | URL} | {worker: () => unknown}),
): Promise<[Kinds] extends [never] ? Agents : TypedAgents<Kinds>>;
export function createAgents(plan: AgentsPlan): Promise<Agents>;
/** Fails in a page that isn't cross-origin isolated, because threads can't share memory there. See support(). */
export function createMultiplier(sizes: {m: number; n: number; k: number; threads?: number}): Promise<Multiplier>;

/** "core" serves createSwarm(). "neural" adds networks, arrays and multipliers, and "advanced" hashes and the ledger. */
export type Tier = "core" | "neural" | "advanced";
/**
 * Compiles WebAssembly modules before their first use: those of the core first, and then the other tiers in parallel. It rejects if the core
 * fails. Another tier that fails is listed in `failed`, and is tried again when it's needed.
 */
export function preload(tiers?: readonly Tier[]): Promise<{loaded: Tier[]; failed: Partial<Record<Tier, Error>>}>;

/** Selects another folder for the .wasm files, or a variant of them. It applies to objects that are created afterwards. */
export function configure(options?: {folder?: string | URL | null; variant?: "relaxed" | "simd" | "scalar" | null}): void;
/** Returns the variant that this engine uses, and whether threads can share memory. If they can't, `reason` explains why. */
export function support(): {variant: "relaxed" | "simd" | "scalar"; threads: boolean; reason: string};
