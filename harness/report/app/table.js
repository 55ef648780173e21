// Builds sortable tables. Clicking a column's title sorts by it, and clicking again reverses the order. Long tables show their first 25
// rows until the reader expands or searches them. A cell is a text, an element, or [text, sort key, tone, address].
import {link, make, nameOf, part} from "./elements.js";
import {facts, hasPage} from "./facts.js";

export const collator = new Intl.Collator("en", {numeric: true});

function cell(value, [title, kind]) {
  const [shown, , tone, to] = Array.isArray(value) ? value : [value];
  const words = kind === "name" && typeof shown === "string" ? make("span.name", nameOf(shown, 160)) : shown;
  const linked = to && (hasPage(to) ? make("a", {href: `#${to}`}, words) : /^https?:/.test(to) ? link(words, to) : /^[^:/][^:]*\.html$/.test(to) ? make("a", {href: to}, words) : words);
  return make(`${kind === "name" ? "th" : "td"}.${kind}.${tone || ""}`, kind === "name" ? {scope: "row"} : {"data-title": typeof title === "string" && title}, linked || words);
}
function keyOf(value) {
  if (Array.isArray(value)) return value[1] ?? String(value[0]?.textContent ?? value[0]);
  return value?.textContent ?? value;
}

/** @param {any[]} columns @param {any[][]} rows @param {{label?: string, more?: any, kind?: string}} [options] */
export function table(columns, rows, {label, more, kind = "labelled"} = {}) {
  const body = make("tbody"), lines = rows.map((cells) => ({cells, row: make("tr", cells.map((value, i) => cell(value, columns[i])))}));
  body.append(...lines.map(({row}) => row));
  const heads = columns.map(([title, kind], i) => make(`th.${kind}`, {scope: "col"},
    title instanceof Node ? title : make("button.sort", {type: "button", click: () => sort(i)}, title)));
  const sort = (i) => {
    const down = heads[i].getAttribute("aria-sort") === "ascending" ? -1 : 1;
    for (const head of heads) head.removeAttribute("aria-sort");
    heads[i].setAttribute("aria-sort", down < 0 ? "descending" : "ascending");
    const compare = (a, b) => typeof a === "number" && typeof b === "number" ? a - b : typeof a === "number" ? -1 : typeof b === "number" ? 1 : collator.compare(a, b);
    body.append(...lines.map(({cells, row}) => [keyOf(cells[i]), row]).sort(([a], [b]) => down * compare(a, b)).map(([, row]) => row));
  };
  const node = make(`table.${kind}`, make("thead", make("tr", heads)), body), cut = rows.length > 40;
  node.classList.toggle("cut", cut);
  return make("div", make("div.scroll", {tabindex: 0, role: "region", "aria-label": label}, node),
    cut && make("button.all", {type: "button", click: () => node.classList.remove("cut")}, `Show all ${rows.length.toLocaleString("en")}`), more && make("p.muted", more));
}

export const tablePart = ({id, title, note, columns, rows, more}) =>
  part(id, title, note, () => table(columns, rows, {label: title, more}), rows.length <= 12 || facts.kind === "index" || Boolean(facts.live));
