// The workload of tool_load in our JavaScript runtime: own.mjs URL AGENTS STEPS FILE
/// <reference types="node" />
import {createConversation, createModel, openSteps} from "../../runtime/js/node_models.mjs";

const [url, agents, steps, file] = process.argv.slice(2);
const model = createModel({url, name: `steps-${steps}`, calls: 64}), store = await openSteps(file);
const schema = {type: "object", properties: {city: {type: "string"}}, required: ["city"]};
const tools = {weather: {about: "Tells the weather in a city.", schema, run: /** @param {{city: string}} input */ ({city}) => `sunny in ${city}`}};
await Promise.all(Array.from({length: Number(agents)}, async (_, i) => {
  const conversation = await createConversation({model, tools, steps: store, record: String(i), limits: {steps: Number(steps) + 1}});
  await conversation.ask("How is the weather?");
  if (conversation.said.length !== 2 * Number(steps)) throw new Error(`${conversation.said.length} messages`);
}));
await store.close();
