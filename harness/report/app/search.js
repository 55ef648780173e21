// Implements the search field for benchmarks, commits and authors. It keeps the rows and cards that contain every word (!word excludes),
// and opens what contains them. The style sheet hides all else.
//
// A card has its text in data-find. data-context has what all rows below it share, such as their commit and its author.
import {choose, chosen, onChoice} from "./address.js";
import {hashOf, make} from "./elements.js";

const itemSelector = "tbody > tr, .overview > li, [data-find]";
const texts = new WeakMap();
function textOf(item) {
  const whole = () => [item.textContent, ...[...item.querySelectorAll("[title]")].map(({title}) => title)].join(" ");
  if (!texts.has(item)) texts.set(item, (item.dataset.find ?? whole()).toLowerCase());
  return texts.get(item);
}

function matchesIn(view, words) {
  // A pasted hash is longer than those on the page.
  const contains = (text, word) => text.includes(/^(?=.*[a-f])[\da-f]{8,}$/.test(word) ? hashOf(word) : word);
  const wanted = words.filter((word) => word[0] !== "!"), unwanted = words.filter((word) => word[0] === "!").map((word) => word.slice(1));
  const contextOf = (item) => item.parentElement.closest("[data-context]")?.dataset.context.toLowerCase() ?? "";
  return [...Map.groupBy(view.querySelectorAll(itemSelector), contextOf)].flatMap(([context, items]) => {
    const allowed = items.filter((item) => !unwanted.some((word) => contains(`${textOf(item)} ${context}`, word)));
    const fitting = (shared) => allowed.filter((item) => wanted.every((word) => contains(`${textOf(item)} ${shared}`, word)));
    // The context only counts if no row fits alone, because a commit's subject often has the name of one benchmark.
    const alone = fitting("");
    return alone.length > 0 ? alone : fitting(context);
  });
}

const openedBySearch = new Set();
const field = make("input", {type: "search", id: "find", title: "!word excludes", autocomplete: "off"}), statusLine = make("span", {role: "status"});
let searched = null;

function filter() {
  const words = chosen("find").toLowerCase().split(/\s+/).filter((word) => word && word !== "!"), isOn = Boolean(searched) && words.length > 0;
  for (const element of document.querySelectorAll(".searching, .match")) element.classList.remove("searching", "match");
  for (const element of openedBySearch) element.show(false);
  openedBySearch.clear();
  statusLine.textContent = "";
  if (!isOn) return;
  // A section may hold further sections and cards, which only exist once it's built.
  const build = (parent) => { for (const element of parent.querySelectorAll("details.part, article.card")) { element.fill(); build(element); } };
  build(searched);
  const matches = matchesIn(searched, words);
  for (const item of matches) item.classList.add("match");
  searched.classList.add("searching");
  for (const element of searched.querySelectorAll(":is(details.part:not([open]), .card.closed):has(.match)")) {
    element.show(true);
    openedBySearch.add(element);
  }
  statusLine.textContent = `${matches.length} found`;
}

// Applies the search to the view that's now shown. A benchmark's page has nothing to search, and passes null.
export function searchIn(view) {
  searched = view;
  filter();
}

export function searchField() {
  field.addEventListener("input", () => {
    if (!searched) location.hash = "";  // The matches are in the whole report.
    choose("find", field.value);
  });
  onChoice("find", field, (query) => {
    if (field.value !== query) field.value = query;
    filter();
  });
  return make("div.search", make("label", {for: "find"}, "Find a benchmark, commit or author"), field, statusLine);
}
