// Client script for the live agent dashboard served by `swarmperf watch --http`. It polls the state once a second and shows it.
// Untrusted text, such as the name of an exception or a benchmark, becomes a text node, never markup.
/* global addEventListener */

/**
 * @typedef {{gauge: string, severity: string, value: number, above: number, for_s: number, impact: string, actions: string[]}} Alert
 * @typedef {{agent: number, name?: string, how: string, why: string, restarts: boolean, ago_s: number}} Failure
 * @typedef {{missing?: string, state: string, silent_s: number, process: number, running_s: number, every_s: number, places: number,
 *   memory_budget_bytes: number, process_bytes?: number, names?: {name: string, agents: number, unread_letters: number}[], workers: {waiting: number, wakeups_per_s: number}[], gauges: {name: string, value: number | null}[],
 *   alerts: Alert[], failures: Failure[], history: Record<string, number[]>}} Agents
 */

const poll_interval_ms = 1000;
const builtin_gauges = ["agents", "failures", "memory_share", "coordination_latency_ns"]; // shown elsewhere on the page

/** @param {string} id @returns {HTMLElement} */
const by_id = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** @param {string} name @param {...(string | Node)} content @returns {HTMLElement} */
function element(name, ...content) {
  const node = document.createElement(name);
  node.append(...content);
  return node;
}

/** Formats a value with three significant digits and a unit. @param {number} value @param {[number, string][]} units the largest first @returns {string} */
function scaled(value, units) {
  const [size, unit] = units.find(([least]) => Math.abs(value) >= least) ?? units[units.length - 1];
  const number = value / size;
  const digits = Number.isInteger(number) ? 0 : Math.abs(number) < 10 ? 2 : Math.abs(number) < 100 ? 1 : 0;
  return `${number.toFixed(digits)}${unit}`;
}
/** @param {number} value */
const count = (value) => value < 10000 ? String(Math.round(value)) : scaled(value, [[1e9, " G"], [1e6, " M"], [1e3, " k"]]);
/** @param {number} value */
const time = (value) => scaled(value, [[1e9, " s"], [1e6, " ms"], [1e3, " µs"], [1, " ns"]]);
/** @param {number} value */
const bytes = (value) => scaled(value, [[2 ** 30, " GiB"], [2 ** 20, " MiB"], [2 ** 10, " KiB"], [1, " B"]]);
/** @param {number} seconds */
const duration = (seconds) => seconds < 120 ? `${Math.round(seconds)} s` : seconds < 7200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3600)} h`;
/** @param {number} value */
const format_number = (value) => Math.abs(value) >= 1e6 ? value.toExponential(3) : String(Number(value.toPrecision(4)));

/** Replaces the content only if it differs, which preserves a text selection. @param {HTMLElement} container @param {HTMLElement[]} content */
function show(container, content) {
  const next = element("div", ...content);
  if (container.innerHTML !== next.innerHTML) container.replaceChildren(...next.childNodes);
}

/** @param {string[][]} rows */
const table_rows = (rows) => rows.map((cells) => element("tr", ...cells.map((cell) => element("td", cell))));

/** Draws a sparkline, scaled from 0 to the largest value. @param {number[]} values @returns {SVGElement} */
function sparkline(values) {
  const name = "http://www.w3.org/2000/svg";
  const svg = document.createElementNS(name, "svg"), path = document.createElementNS(name, "path");
  const most = Math.max(...values, 1e-9), last = Math.max(values.length - 1, 1);
  svg.setAttribute("viewBox", "0 0 100 100");
  svg.setAttribute("preserveAspectRatio", "none");
  svg.setAttribute("aria-hidden", "true");
  path.setAttribute("d", values.map((value, i) => `${i ? "L" : "M"}${(100 * i / last).toFixed(2)} ${(97 - 94 * value / most).toFixed(2)}`).join(""));
  svg.append(path);
  return svg;
}

/** @param {string} name @param {number[]} values @param {(value: number) => string} text @param {string} [suffix] @returns {HTMLElement} */
function tile(name, values, text, suffix = "") {
  const node = element("div", element("span", name), element("strong", text(values[values.length - 1] ?? 0)), sparkline(values),
    element("span", `at most ${text(Math.max(...values, 0))}${suffix}`));
  node.className = "tile";
  return node;
}

/** @param {string} id @param {string | undefined} missing @param {string} state @param {boolean} [is_warning] */
function show_section_state(id, missing, state, is_warning = false) {
  by_id(id).classList.toggle("is-missing", missing !== undefined);
  const container = /** @type {HTMLElement} */ (by_id(id).querySelector(".state"));
  container.classList.toggle("warning", is_warning);
  if (container.textContent !== (missing ?? state)) container.textContent = missing ?? state;
  return missing === undefined;
}

/** Lists the newest first, and merges consecutive identical failures of an agent. @param {Failure[]} all */
function group_failures(all) {
  /** @type {{last: Failure, times: number}[]} */
  const found = [];
  for (const one of all) {
    const before = found[0];
    if (before && before.last.agent === one.agent && before.last.why === one.why) found[0] = {last: one, times: before.times + 1};
    else found.unshift({last: one, times: 1});
  }
  return found;
}

/** @param {Agents} status */
function show_agents(status) {
  const ended = status.state === "ended" ? "has ended" : status.silent_s > 0 ? `has been silent for ${duration(status.silent_s)}: it was killed, or it hangs` : "";
  const since = `Process ${status.process} ${ended || `has been running for ${duration(status.running_s)}`}`;
  if (!show_section_state("agents", status.missing, since, status.state !== "ended" && ended !== "")) return;
  const {agents, wakeups_per_s, latency_ns, memory_share} = status.history;
  show(by_id("tiles"), [
    tile("Agents", agents, count, ` of ${count(status.places)}`),
    tile("Wake-ups a second", wakeups_per_s, count),
    tile("Message latency", latency_ns, time),
    tile("Memory by heap()", memory_share, (share) => bytes(Math.round(share * status.memory_budget_bytes)),
      ` of ${bytes(status.memory_budget_bytes)}${status.process_bytes ? `; the whole process uses ${bytes(status.process_bytes)}` : ""}`),
  ]);
  const alerts = status.alerts.map((alert) => {
    const item = element("li", element("b", `▲ ${alert.severity}`), ` ${alert.gauge} is ${format_number(alert.value)}, above ${format_number(alert.above)}, for ${duration(alert.for_s)}`,
      element("small", [alert.impact, alert.actions.length ? `What may help: ${alert.actions.join(", ")}` : ""].filter(Boolean).join(". ")));
    item.className = "alert";
    return item;
  });
  show(by_id("alerts"), alerts.length ? alerts : [element("li", "None")]);
  const failures = group_failures(status.failures).map(({last, times}) => element("li",
    `${last.name ? `${last.name} (agent ${last.agent})` : `Agent ${last.agent}`} ${last.how} ${duration(last.ago_s)} ago${times > 1 ? `, ${times} times in a row` : ""}${last.restarts ? ", and was started again" : ""}`,
    element("small", last.why)));
  show(by_id("failures"), failures.length ? failures : [element("li", "None")]);
  show(by_id("workers"), table_rows(status.workers.map((worker, i) => [String(i + 1), count(worker.waiting), count(worker.wakeups_per_s)])));
  const names = status.names ?? [];
  by_id("named").hidden = names.length === 0;
  show(by_id("names"), table_rows(names.map((one) => [one.name, count(one.agents), count(one.unread_letters)])));
  const custom_gauges = status.gauges.filter((gauge) => !builtin_gauges.includes(gauge.name));
  by_id("own").hidden = custom_gauges.length === 0;
  show(by_id("gauges"), table_rows(custom_gauges.map((gauge) => [gauge.name, gauge.value === null ? "none" : format_number(gauge.value)])));
  document.title = `${status.alerts.length ? `▲ ${status.alerts.length} ` : ""}swarmperf watch`;
}

/** Returns the process that was clicked, or else the first running one. @param {Agents[]} all @returns {Agents} */
function select_process(all) {
  const found = all.find((one) => one.process === selected_pid) ?? all.find((one) => one.state === "running" && one.silent_s === 0) ?? all[0];
  const process_list = by_id("processes");
  process_list.hidden = all.length < 2;
  show(process_list, all.filter((one) => one.missing === undefined).map((one) => {
    const link = element("a", `Process ${one.process}`);
    link.setAttribute("href", `#${one.process}`);
    if (one === found) link.setAttribute("aria-current", "true");
    return link;
  }));
  return found;
}
let selected_pid = Number(location.hash.slice(1));
addEventListener("hashchange", () => { selected_pid = Number(location.hash.slice(1)); });

let last_update = "";
async function update() {
  const lost = by_id("lost");
  try {
    const response = await fetch("/state.json", {signal: AbortSignal.timeout(5000)});
    const state = await response.json();
    last_update = new Date().toLocaleTimeString("en-GB");
    lost.hidden = true;
    try {
      show_agents(select_process([state.agents, ...state.others]));
    } catch (error) {
      lost.textContent = `This page cannot show all that the agents' file says: ${error}`;
      lost.hidden = false;
    }
  } catch {
    lost.textContent = last_update ? `swarmperf watch does not answer. These figures are from ${last_update}.` : "swarmperf watch does not answer.";
    lost.hidden = false;
  }
  setTimeout(update, poll_interval_ms);
}
update();
