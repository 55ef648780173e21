// The workload of tool_load in our JavaScript runtime: own.mjs URL AGENTS STEPS FILE
/// <reference types="node" />
import {createConversation, createModel, openSteps} from "../../runtime/js/node_models.mjs";

const [url, agents, steps, file] = process.argv.slice(2);
const model = createModel({url, name: `steps-${steps}`, calls: 64}), kept = await openSteps(file);
const schema = {type: "object", properties: {city: {type: "string"}}, required: ["city"]};
const tools = {weather: {about: "Tells the weather in a city.", schema, run: /** @param {{city: string}} input */ ({city}) => `sunny in ${city}`}};
await Promise.all(Array.from({length: Number(agents)}, async (_, i) => {
  const talk = await createConversation({model, tools, steps: kept, record: String(i), limits: {steps: Number(steps) + 1}});
  await talk.ask("How is the weather?");
  if (talk.said.length !== 2 * Number(steps)) throw new Error(`${talk.said.length} messages`);
}));
await kept.close();
