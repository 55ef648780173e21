// Types for `import "swarmperf/heap"`.

/** Watches how full this thread's JavaScript heap is. Buffers and WebAssembly's memory don't count. */
export interface HeapMonitor {
  /** Checks every `everyMs` from now on. The timer doesn't keep a program alive. */
  start(): void;
  stop(): void;
  /** Checks once, and returns the share that was in use before anything was released. */
  look(): number;
  readonly looks: number;
  /** The number of checks that found the heap too full. */
  readonly collections: number;
  /** The time that all checks took, including the calls that released memory. */
  readonly spentMs: number;
}

export interface MonitorOptions {
  /** The milliseconds between two checks. Default: 5000. */
  everyMs?: number;
}

export interface NodeMonitorOptions extends MonitorOptions {
  /** The bytes that count as 100 %. Default: the heap's current size. */
  limit?: number;
  /** Default: process.memoryUsage. */
  read?: () => {heapUsed: number; heapTotal: number};
  /** Collects garbage. Default: the global gc(), if Node was started with --expose-gc. */
  gc?: () => void;
}

/** Above 85 %, it calls all functions of `release`, and then collects garbage. */
export function nodeMonitor(release?: readonly (() => unknown)[], options?: NodeMonitorOptions): HeapMonitor;
/** Above 80 %, each check calls the next function of `release`. Returns null without `performance.memory`, which only Chromium has. */
export function browserMonitor(release?: readonly (() => unknown)[], options?: MonitorOptions): HeapMonitor | null;

export interface Device {
  userAgent?: string;
  userAgentData?: {mobile: boolean};
}

export function isMobile(navigator: Device | undefined): boolean;
/** Halves both sizes on a mobile device, down to a batch of 8 and a buffer of 512. */
export function sizesFor(navigator: Device | undefined, sizes: {batch: number; buffer: number}): {batch: number; buffer: number};
/** The flags to start Node with if a program has a large heap. */
export const heapFlags: readonly string[];
