// The worker's side of agent_team.mjs. It creates agents, and delivers each agent's messages one at a time.

// `port` is the thread's {post, hear}. `kinds` holds the script's exports, or is null if a message will name the script.
export function serveAgents(port, kinds = null) {
  const agents = new Map();  // agent -> {answer, current, last}; `current` is the id of the message being handled, or 0
  const pendingQuestions = new Map();
  let nextId = 1;
  let loadedKinds = kinds === null ? null : Promise.resolve(kinds);

  const reply = ({id, agent}, outcome) => {
    const state = agents.get(agent);
    if (state?.current === id) state.current = 0;
    try {
      port.post({kind: "answer", id, agent, ...outcome});
    } catch (problem) {  // the answer can't be cloned, for example because it's a function
      port.post({kind: "answer", id, agent, error: new Error(`the answer cannot be sent: ${problem.message}`)});
    }
  };
  const asError = (problem) => (problem instanceof Error ? problem : new Error(String(problem)));

  // Returns the `self` argument for an agent (Self in index.d.ts).
  const contextOf = (agent, saved) => ({
    agent,
    saved,
    save: (value) => port.post({kind: "saved", agent, value}),
    ask: (to, value) => new Promise((resolve, reject) => {
      const id = nextId++;
      port.post({kind: "ask", id, agent, to, value, parent: agents.get(agent)?.current ?? 0});
      pendingQuestions.set(id, {resolve, reject});
    }),
  });

  async function loadScript(script) {
    loadedKinds ??= script === null ? import("./multiplier_agent.mjs") : import(/* @vite-ignore */ script);
    try {
      await loadedKinds;
      port.post({kind: "ready"});
    } catch (problem) {
      port.post({kind: "failed to begin", error: asError(problem)});
    }
  }

  async function spawn(message) {
    const {id, agent, name, data, saved} = message;
    const state = {answer: null, current: id, last: null};
    agents.set(agent, state);
    state.last = (async () => {
      const exported = await loadedKinds;
      if (typeof exported[name] !== "function") throw new RangeError(`kind: "${name}"; the script exports ${Object.keys(exported).join(", ") || "nothing"}`);
      state.answer = await exported[name](data, contextOf(agent, saved));
      if (typeof state.answer !== "function") throw new TypeError(`${name}() returned no function that answers messages`);
    })();
    try {
      await state.last;
      reply(message, {});
    } catch (problem) {
      reply(message, {error: asError(problem)});
    }
  }

  async function handleMessage(message) {
    const {id, agent, value} = message;
    const state = agents.get(agent);
    const previousTurn = state.last;
    const turn = (async () => {
      await previousTurn.catch(() => {});  // a failed message doesn't block the next one
      state.current = id;
      if (state.answer === null) await previousTurn;  // rethrows the error that prevented the agent's creation
      return state.answer(value);
    })();
    state.last = turn;
    try {
      reply(message, {value: await turn});
    } catch (problem) {
      reply(message, {error: asError(problem)});
    }
  }

  function receive(message) {
    const {agent, ring = null} = message;
    const state = agents.get(agent);
    if (state === undefined) {
      reply(message, {error: new Error(`agent ${agent} has not started yet`)});
    } else if (ring !== null && ring.during === state.current) {
      reply(message, {error: new Error(`agent ${ring.asker} asks agent ${agent}, which waits for its answer`)});
    } else {
      handleMessage(message);
    }
  }

  port.hear((message) => {
    if (message.kind === "begin") loadScript(message.script);
    if (message.kind === "ping") port.post({kind: "pong"});
    if (message.kind === "spawn") spawn(message);
    if (message.kind === "message") receive(message);
    if (message.kind === "retire") agents.delete(message.agent);
    if (message.kind === "answer") {
      const {resolve, reject} = pendingQuestions.get(message.id);
      pendingQuestions.delete(message.id);
      if (message.error) reject(message.error);
      else resolve(message.value);
    }
  });
  port.post({kind: "hello"});
}
