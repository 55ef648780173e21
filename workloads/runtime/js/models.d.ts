// Types for `import "swarmperf/models"`: language models that call tools, in conversations that resume after a kill.

export interface ModelPlan {
  /** The base URL, without /chat/completions, /messages or /responses. It may have a query, and `user:password@` for basic authentication. */
  url: string;
  /** The API key. It's refused for http:// to another machine, because it would be sent unencrypted. */
  key?: string;
  /** The model's name. */
  name?: string;
  /** The API format. Default: "openai" for chat completions, which vLLM, llama.cpp and Ollama also use. "responses" is OpenAI's newer one. */
  form?: "openai" | "anthropic" | "responses";
  /** Extra headers for each request, which replace built-in ones of the same name. Like the key, they're refused for http:// to another machine. */
  headers?: Record<string, string>;
  /** Extra fields for each request, such as {temperature: 0}. */
  settings?: Record<string, unknown>;
  /** The maximum number of concurrent requests. Others wait. Default: 16. */
  calls?: number;
  /** The maximum number of attempts for each request, if the server is overloaded or the answer breaks off. Default: 5. */
  tries?: number;
}
export interface Call {
  id: string;
  name: string;
  /** The arguments, as JSON. */
  input: string;
}
/** One message of a conversation. */
export interface Said {
  role: "system" | "user" | "assistant" | "tool";
  text: string;
  calls?: Call[];
  /** For a tool message: the id of the call that produced this result. */
  call?: string;
  failed?: boolean;
  /** For an assistant message: the rest of the answer as ask() returned it, such as reasoning and signatures. Servers expect to get it back. */
  thoughts?: unknown;
}
export interface Model {
  /** Asks once, without running tools. createConversation() runs them. If Anthropic's server pauses to run tools of its own (pause_turn),
   *  it's asked to continue, up to ten times. */
  ask(question: {
    said: Said[]; tools?: {name: string; about: string; schema: object}[]; tokens?: number; hear?: (piece: string) => void; signal?: AbortSignal;
    /** If a busy server asks for a longer wait than this many milliseconds, ask() rejects. Default: 300000. */
    maxWait?: number;
    /** Asks Anthropic's server to cache the prompt, and rejects with ContextFull if the answer fills the context. */
    inConversation?: boolean;
  }): Promise<{text: string; calls: Call[]; tokens: number; cut: boolean; thoughts?: unknown}>;
}
export function createModel(plan: ModelPlan): Model;

export interface Tool {
  /** A description for the model. */
  about?: string;
  /** The JSON schema of the arguments. A call that doesn't match it is refused, and the model gets the reason. */
  schema?: object;
  /** Runs the tool. The model gets its return value or exception. `call` is unique to each call, but stays the same if the call is
   *  repeated, so it can serve as an idempotency key. `signal` is aborted when the result is no longer needed. */
  run(input: any, about: {signal: AbortSignal; call: string}): unknown;
  /** Whether a call that was interrupted by a kill is repeated after the restart. If not, the model is informed that the call's
   *  outcome is unknown. */
  repeatable?: boolean;
  /** The timeout for one call, in milliseconds. Default: 300000. */
  within?: number;
}
/** The methods of an MCP Client that mcpTools() uses. */
export interface McpClient {
  listTools(page: {cursor?: string}, options?: {signal?: AbortSignal}): Promise<{
    tools: {name: string; description?: string; inputSchema: object; annotations?: {readOnlyHint?: boolean; idempotentHint?: boolean}}[];
    nextCursor?: string;
  }>;
  /** The options come second in version 2 of the protocol's package, and third in version 1. */
  callTool(call: any, ...rest: any[]): Promise<any>;
}
/** Returns the tools of an MCP server, keyed by name. `client` is a connected Client from @modelcontextprotocol/client or
 *  @modelcontextprotocol/sdk. A tool is repeatable if the server marks it as read-only or idempotent. Its `within` limits a call. */
export function mcpTools(client: McpClient, options?: {signal?: AbortSignal}): Promise<Record<string, Tool>>;

export interface Limits {
  /** The maximum number of model responses for one question, including those that call tools. Default: 50. */
  steps?: number;
  /** The maximum number of input and output tokens for one question. */
  tokens?: number;
  /** The time limit, in milliseconds. */
  time?: number;
}
export type Step = {answer: string; calls?: Call[]; tokens: number; thoughts?: unknown} | {result: string; call: number; failed?: boolean};

export interface ConversationPlan {
  model: Model;
  tools?: Record<string, Tool>;
  /** The system prompt. */
  instructions?: string;
  /** The store for the steps; `record` is the name under which they're saved. Without a store, nothing is saved. */
  steps?: Steps;
  record?: string;
  limits?: Limits;
  /** The maximum number of tokens in each answer. Default: 4096. */
  answerTokens?: number;
  /** Tool results are truncated to this many characters, with a note of their full length. Default: 400000. */
  resultLength?: number;
  /** Called with each new answer and result, once it's saved. */
  onStep?: (step: Step) => void;
  /** Called if the history, which excludes the instructions, doesn't fit the model's context. It returns a shorter one, which is sent from
   *  then on, and it's called again while that doesn't fit. Each call in the history needs its result. If this is null, or returns a history
   *  that isn't shorter, ask() rejects with ContextFull. `said` still has all messages. Default: halveHistory. */
  shorten?: ((history: Said[], about: {signal: AbortSignal}) => Said[] | Promise<Said[]>) | null;
}
/** The default policy for a full context. It returns about half of the history, by repeating the first step that applies:
 *  1. If one tool result or earlier question is more than half of the history, it's cut in half.
 *  2. If the current question and its steps are more than half, their longest tool result is cut in half.
 *  3. The oldest question is left out, with its answers and results.
 *  The current question and its calls always stay, so that the model doesn't repeat a call that it has forgotten. */
export function halveHistory(history: Said[]): Said[];
export interface Conversation {
  /** Resolves with the model's answer, "" if it has nothing to add. Rejects with a ModelError if there is none, LimitReached, the
   *  signal's reason, what `hear` or `onStep` throws, or an Error if this question differs from the one that was saved in its place.
   *  Asking the same question again then resumes it. */
  ask(question: string, options?: Limits & {signal?: AbortSignal; hear?: (piece: string) => void}): Promise<string>;
  /** Skips to the end of a saved conversation, so that you needn't repeat its questions. Returns the unanswered question, if any. */
  goToEnd(): string | null;
  readonly said: {role: "user" | "assistant" | "tool"; text: string; calls: Call[]}[];
  /** The tokens that the whole conversation has used. */
  readonly tokens: number;
  /** Deletes the saved steps. The next question starts a new conversation. */
  forget(): Promise<void>;
}
export function createConversation(plan: ConversationPlan): Promise<Conversation>;

export interface Steps {
  read(record: string): Promise<unknown[]>;
  /** With `sync`, a tool that isn't repeatable runs next, so the record has to be on the disk when this resolves. */
  append(record: string, first: number, steps: unknown[], options?: {sync?: boolean}): Promise<void>;
  forget(record: string): Promise<void>;
}
/** Under Node, the path of a file that one program at a time uses; in browsers, the name of a database. */
export function openSteps(name: string): Promise<Steps & {close(): void | Promise<void>}>;

/** Thrown when the model gives no answer. */
export class ModelError extends Error {
  /** The HTTP status, or 0 if there was no response. */
  readonly status: number;
}
/** Thrown if the messages don't fit the model's context. A conversation first tries to shorten them. */
export class ContextFull extends ModelError {}
/** Thrown when a limit is reached. The conversation so far is kept: ask again with higher limits, or ask something else. */
export class LimitReached extends ModelError {}
