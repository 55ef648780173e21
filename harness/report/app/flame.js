// Draws the flame graph of a profile or of a slowdown's cause, and the parts around it.
import {choose, onChoice} from "./address.js";
import {link, make, nameOf, part, prose} from "./elements.js";
import {table} from "./table.js";

// A box only has a function's innermost scope, but the notes and tables have its whole name, which a reader may paste.
function isShortFor(short, whole) {
  let plain = whole;
  for (let before; plain !== before;) [before, plain] = [plain, plain.replace(/<[^<>]*>|\([^()]*\)|\[[^[\]]*\]/g, "")];
  plain = plain.replace(/( const| volatile|[ &]+)+$/, "");
  return plain.endsWith(short) && !/\w$/.test(plain.slice(0, -short.length));
}

// A click or Enter zooms in on a box, Escape zooms out, and the arrow keys move. `meaning` says what a box's width stands for.
// `id` names its zoom and its search in the URL.
function flame(root, meaning, id) {
  const names = new Map();
  const build = (call, caller, path = []) => {
    const title = `${call.name.slice(0, 400)} ${call.change}`;
    const box = make(`button.box.${call.kind}`, {type: "button", tabindex: caller ? -1 : 0, title, "aria-label": title},
      call.name.slice(0, 200), call.change && ` ${call.change}`);
    const item = make("li", {"data-path": path.join(".")}, box,
      call.inner.length > 0 && make("ul", call.inner.map((inner, i) => build(inner, call, [...path, i + 1]))));
    item.style.width = `${caller ? 100 * call.share / (caller.share || 1) : 100}%`;
    names.set(item, call.name.toLowerCase());
    return item;
  };
  const top = build(root), graph = make("ul.flame", {"aria-label": "Calls, the outermost first"}, top);
  const zoom = (item) => choose(`call.${id}`, item.dataset.path ?? "");
  const reset = make("button.plain", {type: "button", click: () => { zoom(top); focus(top); }}, "Reset zoom");
  onChoice(`call.${id}`, graph, (path) => {
    const widest = [...names.keys()].find((item) => item.dataset.path === path) ?? top;
    for (const item of names.keys()) {
      item.classList.toggle("wide", item.contains(widest));
      item.hidden = !item.contains(widest) && !widest.contains(item);
    }
    reset.hidden = widest === top;
  });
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
  const find = (query) => {
    const wanted = query.trim().toLowerCase();
    matches = wanted ? [...names.keys()].filter((item) => names.get(item).includes(wanted) || isShortFor(names.get(item), wanted)) : [];
    for (const item of names.keys()) item.classList.toggle("found", matches.includes(item));
    count.textContent = wanted && `${matches.length} found`;
    if (field.value !== query) field.value = query;
  };
  const zoomOnMatch = ({key}) => {
    if (key !== "Enter" || !matches.length) return;
    const match = matches.find((item) => !matches.some((other) => other !== item && other.contains(item)));
    zoom(match);
    setTimeout(() => focus(match));  // A button that has the focus by now would take the key for a click.
  };
  const field = make("input", {type: "search", input: () => choose(`function.${id}`, field.value), keydown: zoomOnMatch});
  onChoice(`function.${id}`, graph, find);
  const keys = [["own", "your code"], ["library", "libraries"], ["runtime", "runtime"]]
    .filter(([kind]) => graph.querySelector(`li li > .${kind}`)).map(([kind, word]) => make("span.whole", make(`span.swatch.${kind}`), ` ${word} `));
  return [graph, make("div.flame-tools",
    make("p.legend", keys, `A box is as wide as the ${meaning} in it and below it. Click it to zoom. `,
      root.has_opposites && "Calls that changed the other way are left out, so a box can have more than its caller. ", reset),
    make("p", make("label.legend", "Find a function ", field), " ", count))];
}

// With a `name`, the cause is one of several things on its page, so its flame graph is folded.
export function causeOf(cause, id, name) {
  if (!cause) return undefined;
  const {text, commit, url, lines, suspects = [], allocations, calls} = cause;
  const graph = () => flame(calls, "extra time", `cause-${id}`);
  return make("div.cause", make("h2", "Cause", name && [" of ", name]),
    make("p", make("b", text.charAt(0).toUpperCase() + text.slice(1)), commit && ["; ", link(commit, url)]),
    lines.length > 0 && make("pre", {tabindex: 0},
      lines.map(([number, code, isCause]) => make(isCause ? "mark" : "span", `${String(number).padStart(5)}  ${code}\n`))),
    suspects.length > 0 && make("pre.suspects", {tabindex: 0}, suspects.map(([place, code]) => make("span", `suspect: ${place}  `, make("b", code), "\n"))),
    allocations && make("p", `Allocations: ${allocations}`),
    calls && (name ? part(`flame-${id}`, "Flame graph", "", graph, false) : graph()));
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

export function profileOf({id, answer, versions, cause, lines = [], functions, calls, paired, width = "time"}) {
  return [make("p", make("b", prose(answer)), make("small", versions)), causeOf(cause, id),
    profileTable(lines, paired, "Your line, with the libraries that it calls", "Your lines"),
    calls && flame(calls, width, `profile-${id}`),
    profileTable(functions, paired, "Function, without its callees", "Functions")];
}
