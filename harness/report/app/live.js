// Adds the live parts of `watch`: the progress of a session, and this machine's queue. The page reloads when the state changes, but not
// while text is selected or the keyboard is in use, because the reader would lose their position each second. If swarmperf doesn't
// respond, the page keeps the last state.
import {make, prose} from "./elements.js";
import {facts} from "./facts.js";

export function progress() {
  if (!facts.live) return undefined;
  const {title, share, steps: stages, every_s: every, agents} = facts.live, lost = make("p.worse", {role: "status"}), then = new Date().toLocaleTimeString("en-GB");
  const isRead = () => !getSelection().isCollapsed || document.querySelector(":focus-visible:not(.detail)");
  const look = async () => {
    try {
      const {measurement} = await (await fetch("/state.json", {signal: AbortSignal.timeout(5000)})).json();
      lost.textContent = "";
      if ((measurement.title ?? "") !== title && !isRead()) location.reload();
    } catch {
      lost.textContent = `swarmperf watch doesn't answer. The page shows the state at ${then}.`;
    }
    setTimeout(look, 1000 * every);
  };
  setTimeout(look, 1000 * every);
  return make("section.progress", share !== null && make("progress", {value: share, max: 1, "aria-label": "Done so far"}),
    make("p.stages", stages.map(([text, state]) => state === "now" ? make("b", text) : make("span", text, state === "done" && " ✓"))),
    agents && make("p", make("a", {href: "/agents"}, "Running agents")), lost);
}

export const queue = () => facts.live?.queue.length > 0 && make("section.part", make("h2", "Next on this machine"), make("ol", facts.live.queue.map((text) => make("li", prose(text)))));
