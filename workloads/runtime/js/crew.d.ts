// Types for `import "swarmperf/crew"`, which only works under Node.

export interface CrewPlan {
  /** The number of threads, 1 to 64. */
  size: number;
  /** The URL of a module that exports `make`, a Handler. */
  handler: string | URL;
  /** Each thread gets a copy. A SharedArrayBuffer or a WebAssembly.Module is shared instead. */
  data?: unknown;
  /** The number of messages that may wait for each thread, a power of two. Default: 64. */
  slots?: number;
  /** The largest message or answer. Default: 4096. */
  bytesMax?: number;
  /** How often threads may die during one ask(), before it rejects. Default: 3. */
  restartsMax?: number;
}

export type Kernel = (message: Uint8Array) => Uint8Array | Promise<Uint8Array>;
/** Is called once on each thread, and returns the function that answers its messages. */
export type Handler = (data: any) => Kernel | Promise<Kernel>;

/** Threads that run a kernel on messages of bytes, which travel through rings in shared memory. */
export class Crew {
  constructor(plan: CrewPlan);
  readonly size: number;
  /** The number of threads that died, and were replaced. Their unanswered messages are repeated. */
  readonly restarts: number;
  /** Spreads the messages over the threads, and returns the answers in the same order. Only one call may be active at a time. */
  ask(messages: readonly Uint8Array[]): Promise<Uint8Array[]>;
  /** Ends the threads, and rejects an active ask(). */
  close(): Promise<void>;
}
