// Types for `import "swarmperf/models"`: language models that call tools, in conversations that resume after a kill.

export interface ModelPlan {
  /** The base URL, without /chat/completions or /messages. */
  url: string;
  /** The API key. It's refused for http:// to another machine, because it would be sent unencrypted. */
  key?: string;
  /** The model's name. */
  name?: string;
  /** The API format. Default: "openai", which vLLM, llama.cpp and Ollama also use. */
  form?: "openai" | "anthropic";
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
  /** For an assistant message: the reasoning that ask() returned. Servers expect to get it back. */
  thoughts?: unknown;
}
export interface Model {
  /** Asks once, without running tools. createConversation() runs them. If Anthropic's server pauses to run tools of its own (pause_turn),
   *  it's asked to continue, up to ten times. */
  ask(question: {said: Said[]; tools?: {name: string; about: string; schema: object}[]; tokens?: number; hear?: (piece: string) => void; signal?: AbortSignal}):
    Promise<{text: string; calls: Call[]; tokens: number; cut: boolean; thoughts?: unknown}>;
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
  listTools(page: {cursor?: string}): Promise<{
    tools: {name: string; description?: string; inputSchema: object; annotations?: {readOnlyHint?: boolean; idempotentHint?: boolean}}[];
    nextCursor?: string;
  }>;
  callTool(call: {name: string; arguments?: any}, schema?: undefined, options?: {signal?: AbortSignal}): Promise<any>;
}
/** Returns the tools of an MCP server, keyed by name. `client` is a connected Client from @modelcontextprotocol/sdk. A tool is
 *  repeatable if the server marks it as read-only or idempotent. The Client sets the timeout of a call, which is one minute by
 *  default. */
export function mcpTools(client: McpClient): Promise<Record<string, Tool>>;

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
  /** Tool results are truncated to this many characters, with a note of their full length. A result that's too long for the model
   *  would end the conversation, because it's sent again with every question. Default: 400000. */
  resultLength?: number;
  /** Called with each new answer and result, once it's saved. */
  onStep?: (step: Step) => void;
}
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
  append(record: string, first: number, steps: unknown[]): Promise<void>;
  forget(record: string): Promise<void>;
}
/** Under Node, the path of a file that one program at a time uses; in browsers, the name of a database. */
export function openSteps(name: string): Promise<Steps & {close(): void | Promise<void>}>;

/** Thrown when the model gives no answer. */
export class ModelError extends Error {
  /** The HTTP status, or 0 if there was no response. */
  readonly status: number;
}
/** Thrown when a limit is reached. The conversation so far is kept: ask again with higher limits, or ask something else. */
export class LimitReached extends ModelError {}
