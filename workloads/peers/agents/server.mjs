// A fake model server with a fixed delay: server.mjs DELAY_MS. It prints its address.
// The model's name sets how often it calls the tool `weather`: "steps-20" means 19 calls and an answer.
/// <reference types="node" />
import {createServer} from "node:http";

const delay = Number(process.argv[2]);
let answers = 0;
const server = createServer(async (request, response) => {
  let text = "";
  for await (const part of request) text += part;
  /** @type {{model: string, messages: {role: string}[]}} */
  const {model, messages} = JSON.parse(text);
  const stepsDone = messages.filter(({role}) => role === "assistant").length, isLast = stepsDone + 1 >= Number(model.split("-")[1]);
  const calls = [{id: `call_${stepsDone}`, type: "function", function: {name: "weather", arguments: '{"city":"Paris"}'}}];
  const message = isLast ? {role: "assistant", content: "It is sunny."} : {role: "assistant", content: null, tool_calls: calls};
  const answer = {id: `answer_${++answers}`, object: "chat.completion", created: 1, model, choices: [{index: 0, message, finish_reason: isLast ? "stop" : "tool_calls"}],
    usage: {prompt_tokens: 10, completion_tokens: 5, total_tokens: 15}};
  setTimeout(() => response.setHeader("Content-Type", "application/json").end(JSON.stringify(answer)), delay);
});
server.keepAliveTimeout = 60_000;
server.listen(0, "127.0.0.1", () => console.log(`http://127.0.0.1:${/** @type {any} */ (server.address()).port}/v1`));
