// Creates the DOM elements that all parts use. Names are untrusted, so they're only ever set as text.
import {onOpenChoice} from "./address.js";
import {benchmarks, hasPage, results} from "./facts.js";

const inPictures = new Set(["svg", "g", "path", "line", "rect", "circle", "text", "title", "foreignObject"]);

// Creates an element: make("td.number", {colspan: 2}, "text", child). Arrays are flattened, and empty values are skipped.
export function make(kind, ...parts) {
  const [tag, ...classes] = kind.split(".");
  const node = inPictures.has(tag) ? document.createElementNS("http://www.w3.org/2000/svg", tag) : document.createElement(tag);
  if (classes.some(Boolean)) node.setAttribute("class", classes.filter(Boolean).join(" "));
  for (const part of parts.flat(Infinity)) {
    if (part instanceof Node || typeof part !== "object") {
      if (part !== undefined && part !== false) node.append(part);
      continue;
    }
    for (const [name, value] of Object.entries(part || {})) {
      if (typeof value === "function") node.addEventListener(name, value);
      else if (value || value === 0) node.setAttribute(name, value === true ? "" : value);
    }
  }
  return node;
}

export const counted = (number, word) => `${number.toLocaleString("en")} ${word}${number === 1 ? "" : word.endsWith("s") ? "es" : "s"}`;
/** @type {Record<string, string>} */
export const signs = {worse: "▲ ", better: "▼ ", "": ""};

// Finds a long prefix that most names share. The prefix is omitted from lists, because narrow columns would show nothing else.
export const common = (() => {
  const names = [...new Set([...benchmarks, ...results].map((one) => one.name))].sort(), middle = names[names.length >> 1] || "";
  const beginnings = [...middle.matchAll(/[/:.]/g)].map(({index}) => middle.slice(0, index + 1)).filter(({length}) => length >= 16 && length < 1000);
  return names.length < 3 ? "" : beginnings.findLast((begin) => names.filter((name) => name.startsWith(begin)).length > 0.8 * names.length) || "";
})();

// Lets a line break after each separator. Only a part that's too long for a phone may break anywhere.
export const breakable = (text) => (text.match(/[^/_:.,=\s]*[/_:.,=\s]*/g) ?? []).filter(Boolean).map((piece, i, all) =>
  [piece.length > 36 ? make("span.long", piece) : piece, i + 1 < all.length && !/(\s|\d[.,])$/.test(piece) && make("wbr")]);

// Shortens a long name in the middle, since the names of one suite differ at the end.
export function nameOf(text, most = 120) {
  const letters = text.length > most ? [...text] : [];
  const short = letters.length > most ? `${letters.slice(0, most / 2).join("")}…${letters.slice(-most / 2).join("")}` : text;
  return make("bdi", breakable(short), short !== text && {title: text.slice(0, 2000)});
}
export function listed(one) {
  const short = common && one.name.startsWith(common) ? `…${one.name.slice(common.length)}` : one.name;
  const whole = short !== one.name && {title: one.name.slice(0, 2000)};
  const name = hasPage(one.id) ? make("a.name", {href: `#${one.id}`}, whole, nameOf(short)) : make("span.name", whole, nameOf(short));
  return make("span", name, one.about && make("small", one.about));
}

// Converts the backticks around commands and names in swarmperf's sentences to <code> elements.
export const prose = (text) => text.split("`").map((part, i) => i % 2 ? make("code", part) : part);

export const link = (words, address) => /^https?:/.test(address || "") ? make("a", {href: address, rel: "noreferrer"}, words) : words;
export const hashOf = (commit) => commit.slice(0, 7);
// A run without a commit has the name of its build for a subject.
export const commitOf = ({commit, subject, url}, most = 80) => !commit ? nameOf(subject, most)
  : subject.includes(hashOf(commit)) ? link(nameOf(subject, most), url) : [link(hashOf(commit), url), ' "', nameOf(subject, most), '"'];

// A line may break between the words of a command, but not within a word such as --filter.
export const wordsOf = (command) => command.split(" ").map((word, i) => [i > 0 && " ", word.length < 36 ? make("span.whole", word) : word]);

// Copies a text, and says so on the button. If the browser denies access to the clipboard, it calls `instead`.
export async function copy(text, button, instead) {
  const label = button.dataset.label ??= button.textContent;
  try {
    await navigator.clipboard.writeText(text);
    button.textContent = "Copied";
  } catch {
    instead();
  }
  setTimeout(() => { button.textContent = label; }, 2000);
}

// Lists suggested commands, each with a copy button.
export function steps(list, title = "Next", way = "") {
  if (!list?.length) return undefined;
  const copyOrSelect = (command) => ({target}) => copy(command, target, () => {
    getSelection().selectAllChildren(target.nextElementSibling);
    target.textContent = "Selected";
  });
  return make(`div.next.${way}`, title && make("p.head", title), list.map(([what, command]) =>
    make("p", what, " ", make("button.copy", {type: "button", "aria-label": `Copy: ${what}`, click: copyOrSelect(command)}, "Copy"),
      make("code", command.includes("\n") ? command : wordsOf(command)))));
}

export const slugOf = (title) => title.toLowerCase().replace(/[^a-z\d]+/g, "-");

// Creates a collapsible section. The content of a collapsed section is only built when it's opened, searched or printed.
export function part(id, title, note, build, open = true) {
  const node = make("details.part", {id}, make("summary", make("h2", title), note && make("span.muted", note)));
  node.fill = () => {
    node.fill = () => {};
    node.append(...[build()].flat(Infinity).filter(Boolean));
  };
  node.show = (isOpen) => {
    if (isOpen) node.fill();
    node.open = isOpen;
  };
  const setOpen = onOpenChoice(id || slugOf(title), node, open, node.show);
  node.firstElementChild.addEventListener("click", (event) => {
    event.preventDefault();
    setOpen(!node.open);
  });
  node.addEventListener("toggle", () => { if (node.open) node.fill(); });
  return node;
}

export const colour = (name) => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();
