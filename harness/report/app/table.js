// Builds sortable tables. Clicking a column's title sorts by it, and clicking again reverses the order. Long tables show their first
// rows until the reader expands or searches them. A cell is a text, an element, or [text, sort key, tone, address].
import {choose, chosen, onChoice, onOpenChoice} from "./address.js";
import {link, make, nameOf, part, slugOf} from "./elements.js";
import {facts, hasPage} from "./facts.js";
import {quantityIn, typeset} from "./numbers.js";

export const collator = new Intl.Collator("en", {numeric: true});

const hasNumbers = ([, kind]) => kind === "number" || kind === "ends";

function cell(value, [title, kind]) {
  const [shown, , tone, to] = Array.isArray(value) ? value : [value];
  const words = typeof shown !== "string" ? shown : kind === "name" ? make("span.name", nameOf(shown, 160)) : hasNumbers([title, kind]) ? typeset(shown) : shown;
  const linked = to && (hasPage(to) ? make("a", {href: `#${to}`}, words) : /^https?:/.test(to) ? link(words, to) : /^[^:/][^:]*\.html$/.test(to) ? make("a", {href: to}, words) : words);
  return make(`${kind === "name" ? "th" : "td"}.${kind}.${tone || ""}`, kind === "name" ? {scope: "row"} : {"data-title": typeof title === "string" && title}, linked || words);
}
function keyOf(value, column) {
  const [shown, key] = Array.isArray(value) ? value : [value], text = String(shown?.textContent ?? shown);
  return key ?? (hasNumbers(column) ? quantityIn(text) : undefined) ?? text;
}

/** @param {any[]} columns @param {any[][]} rows @param {{label?: string, more?: any, kind?: string, shownRows?: number}} [options] */
export function table(columns, rows, {label, more, kind = "labelled", shownRows = rows.length > 40 ? 25 : Infinity} = {}) {
  const body = make("tbody"), lines = rows.map((cells) => ({cells, row: make("tr", cells.map((value, i) => cell(value, columns[i])))}));
  const id = slugOf(label), sortBy = (title) => choose(`sort.${id}`, chosen(`sort.${id}`) === title ? `-${title}` : title);
  const heads = columns.map(([title, kind]) => make(`th.${kind}`, {scope: "col"},
    title instanceof Node ? title : make("button.sort", {type: "button", click: () => sortBy(title)}, title)));
  const node = make(`table.${kind}`, make("thead", make("tr", heads)), body);
  onChoice(`sort.${id}`, node, (order) => {
    const down = order.startsWith("-") ? -1 : 1, i = columns.findIndex(([title]) => order && title === order.replace(/^-/, ""));
    for (const head of heads) head.removeAttribute("aria-sort");
    heads[i]?.setAttribute("aria-sort", down < 0 ? "descending" : "ascending");
    const compare = (a, b) => typeof a === "number" && typeof b === "number" ? a - b : typeof a === "number" ? -1 : typeof b === "number" ? 1 : collator.compare(a, b);
    const keyed = lines.map(({cells, row}) => [i < 0 ? 0 : keyOf(cells[i], columns[i]), row]).sort(([a], [b]) => down * compare(a, b));
    body.append(...keyed.map(([, row]) => row));
    keyed.forEach(([, row], place) => row.classList.toggle("beyond", place >= shownRows));
  });
  const showAll = onOpenChoice(`all.${id}`, node, rows.length <= shownRows, (isOpen) => node.classList.toggle("cut", !isOpen));
  return make("div", make("div.scroll", {tabindex: 0, role: "region", "aria-label": label}, node),
    rows.length > shownRows && make("button.all", {type: "button", click: () => showAll(true)}, `Show all ${rows.length.toLocaleString("en")}`), more && make("p.muted", more));
}

export const tablePart = ({id, title, note, columns, rows, more}) =>
  part(id, title, note, () => table(columns, rows, {label: title, more}), rows.length <= 12 || facts.kind === "index" || Boolean(facts.live));
