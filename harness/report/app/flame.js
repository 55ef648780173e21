// Draws the flame graph of a profile or of a slowdown's cause, and the parts around it.
import {link, make, nameOf, prose} from "./elements.js";
import {table} from "./table.js";

// A click or Enter zooms in on a box, Escape zooms out, and the arrow keys move. `meaning` says what a box's width stands for.
function flame(root, meaning) {
  const names = new Map();
  const build = (call, caller) => {
    const title = `${call.name.slice(0, 400)} ${call.change}`;
    const box = make(`button.box.${call.kind}`, {type: "button", tabindex: caller ? -1 : 0, title, "aria-label": title},
      call.name.slice(0, 200), call.change && ` ${call.change}`);
    const item = make("li", box, call.inner.length > 0 && make("ul", call.inner.map((inner) => build(inner, call))));
    item.style.width = `${caller ? 100 * call.share / (caller.share || 1) : 100}%`;
    names.set(item, call.name.toLowerCase());
    return item;
  };
  const top = build(root), graph = make("ul.flame", {"aria-label": "Calls, the outermost first"}, top);
  const zoom = (chosen) => {
    for (const item of names.keys()) {
      item.classList.toggle("wide", item.contains(chosen));
      item.hidden = !item.contains(chosen) && !chosen.contains(item);
    }
  };
  const focus = (item) => {
    for (const other of names.keys()) other.firstElementChild.tabIndex = other === item ? 0 : -1;
    item.firstElementChild.focus();
  };
  graph.addEventListener("click", ({target}) => {
    const item = target.closest("li");
    if (!item) return;
    zoom(item);
    focus(item);
  });
  graph.addEventListener("keydown", (event) => {
    const item = event.target.closest("li");
    if (event.key === "Escape" && graph.querySelector("li li.wide")) {
      event.stopPropagation();  // Otherwise, it also leaves the benchmark's page.
      zoom(top);
    }
    const next = {ArrowUp: item.parentElement.closest("li"), ArrowDown: item.querySelector("li:not([hidden])"),
      ArrowLeft: item.previousElementSibling, ArrowRight: item.nextElementSibling}[event.key];
    if (!next || next.hidden) return;
    event.preventDefault();
    focus(next);
  });

  let matches = [];
  const count = make("span.muted", {role: "status"});
  const find = ({target}) => {
    const wanted = target.value.trim().toLowerCase();
    matches = wanted ? [...names.keys()].filter((item) => names.get(item).includes(wanted)) : [];
    for (const item of names.keys()) item.classList.toggle("found", matches.includes(item));
    count.textContent = wanted && `${matches.length} found`;
  };
  const zoomOnMatch = ({key}) => {
    if (key !== "Enter" || !matches.length) return;
    const match = matches.find((item) => !matches.some((other) => other !== item && other.contains(item)));
    zoom(match);
    setTimeout(() => focus(match));  // A button that has the focus by now would take the key for a click.
  };
  const keys = [["own", "your code"], ["library", "libraries"], ["runtime", "runtime"]]
    .filter(([kind]) => graph.querySelector(`li li > .${kind}`)).map(([kind, word]) => make("span.whole", make(`span.swatch.${kind}`), ` ${word} `));
  return [graph, make("div.flame-tools",
    make("p.legend", keys, `A box is as wide as the ${meaning} in it and below it. Click it to zoom.`),
    make("p", make("label.legend", "Find a function ", make("input", {type: "search", input: find, keydown: zoomOnMatch})), " ", count))];
}

// With a `name`, the cause is one of several things on its page, so its flame graph is folded.
export function causeOf(cause, name) {
  if (!cause) return undefined;
  const {text, commit, url, lines, allocations, calls} = cause;
  const graph = calls && flame(calls, "extra time");
  return make("div.cause", make("h2", "Cause", name && [" of ", name]),
    make("p", make("b", text.charAt(0).toUpperCase() + text.slice(1)), commit && ["; ", link(commit, url)]),
    lines.length > 0 && make("pre", {tabindex: 0},
      lines.map(([number, code, isCause]) => make(isCause ? "mark" : "span", `${String(number).padStart(5)}  ${code}\n`))),
    allocations && make("p", `Allocations: ${allocations}`),
    graph && (name ? make("details", make("summary", make("h2", "Flame graph")), graph) : graph));
}

function profileTable(list, paired, heading, label) {
  const rows = list.map(([name, share, before, after, change, tone]) => {
    const bar = make("span.bar");
    bar.style.width = `${Math.max(1, 100 * share)}%`;
    return [[make("span.name", nameOf(name, 160)), name], make("span.bars", bar), ...paired ? [before, after, [change, undefined, tone]] : [after]];
  });
  const times = (paired ? ["Before", "After", "Change"] : ["Time"]).map((title) => [title, "number"]);
  return rows.length > 0 && table([[heading, "name"], ["Share", "share"], ...times], rows, {label});
}

export function profileOf({answer, versions, cause, lines = [], functions, calls, paired, width = "time"}) {
  return [make("p", make("b", prose(answer)), make("small", versions)), causeOf(cause),
    profileTable(lines, paired, "Your line, with the libraries that it calls", "Your lines"),
    calls && flame(calls, width),
    profileTable(functions, paired, "Function, without its callees", "Functions")];
}
