// The workload of tool_load in LangGraph.js, which is installed in the folder PACKAGES: langgraph.mjs URL AGENTS STEPS FILE PACKAGES
/// <reference types="node" />
import {createRequire} from "node:module";
import {pathToFileURL} from "node:url";

const [url, agents, steps, file, packages] = process.argv.slice(2);
const require = createRequire(`${packages}/`);
/** @param {string} name */
const load = (name) => import(pathToFileURL(require.resolve(name)).href).then((found) => found.default ?? found);
const {createReactAgent} = await load("@langchain/langgraph/prebuilt");
const {ChatOpenAI} = await load("@langchain/openai");
const {tool} = await load("@langchain/core/tools");
const {SqliteSaver} = await load("@langchain/langgraph-checkpoint-sqlite");
const {z} = await load("zod");

const weather = tool(/** @param {{city: string}} input */ async ({city}) => `sunny in ${city}`, {name: "weather", description: "Tells the weather in a city.", schema: z.object({city: z.string()})});
const llm = new ChatOpenAI({model: `steps-${steps}`, apiKey: "none", configuration: {baseURL: url}});
const agent = createReactAgent({llm, tools: [weather], checkpointSaver: SqliteSaver.fromConnString(file)});
await Promise.all(Array.from({length: Number(agents)}, async (_, i) => {
  const {messages} = await agent.invoke({messages: [{role: "user", content: "How is the weather?"}]}, {configurable: {thread_id: String(i)}, recursionLimit: 2 * Number(steps) + 5});
  if (messages.length !== 2 * Number(steps)) throw new Error(`${messages.length} messages`);
}));
