// Assembles the page, routes by the URL's hash, and handles the keys: / searches, j and k move between benchmarks, Escape goes back.
import {benchmarkPage} from "./benchmark_page.js";
import {branchSwitch} from "./branches.js";
import {commits, comparison} from "./compare.js";
import {breakable, counted, listed, make, nameOf, part, prose, steps} from "./elements.js";
import {benchmarks, facts, hasPage, paged, profiles, results, runs} from "./facts.js";
import {forgetFigures} from "./figure.js";
import {profileOf} from "./flame.js";
import {growth} from "./growth.js";
import {progress, queue} from "./live.js";
import {peers, platforms} from "./peers.js";
import {answers, declaredCharts} from "./plan.js";
import {withProcesses} from "./processes.js";
import {allResults} from "./results.js";
import {saveNumbers} from "./saving.js";
import {searchField, searchIn} from "./search.js";
import {blocks} from "./slowdowns.js";
import {table, tablePart} from "./table.js";
import {eachTarget, mustHaves, otherMisses, score} from "./targets.js";
import {allBenchmarks, hasCategories, historyByCategory, timeline} from "./timeline.js";

const notes = (urgent) => (facts.notes || []).filter((note) => Boolean(note.urgent) === urgent);
const noted = (list) => make("ul", list.map(({code, subject, text}) =>
  make("li", make("span.muted", `${code} `), subject && [make("b", nameOf(subject)), ": "], prose(text))));
const warnings = () => notes(true).length > 0 && make("section.notice", noted(notes(true)));
const listOf = (id, title) => facts[id]?.length > 0 && part(id, title, counted(facts[id].length, "commit"), () => blocks(id, false), facts[id].length < 4);

function failures() {
  const list = facts.failures || [];
  return list.length > 0 && part("failures", "Runs that failed", String(list.length), () => make("ul", list.map((text) => make("li", prose(text)))), list.length < 6);
}
const failedBenchmarks = () => facts.failed && make("section.notice", {id: "failed"},
  make("p", make("b.worse", "Failed: "), prose(facts.failed), ". ", make("a", {href: "#failures"}, "See why")));
function whereTimeGoes() {
  const cards = () => profiles.map((one) => make("section.card", {"data-find": one.name, "data-context": one.name}, make("h3", listed(one)), profileOf(one)));
  return profiles.length > 0 && part("profiles", "Where the time goes", "", cards, profiles.length < 4);
}
function tables() {
  const order = ["reports", "slowdowns", "values", "machines", "memory"], placeOf = ({id}) => (order.indexOf(id) + 10) % 10;
  const later = (facts.tables || []).filter(({id, rows}) => rows.length && id !== "earlier");
  return later.sort((a, b) => placeOf(a) - placeOf(b)).map((one) => tablePart(one.id === "values" ? withProcesses(one) : one));
}
const sinceTheRunBefore = () => (facts.tables || []).filter(({id}) => id === "earlier").map(({title, columns, rows}) =>
  make("section.card", make("h2", title), table(columns, rows, {label: title, kind: "stacked"})));
function method() {
  const sentences = facts.method || [], others = notes(false);
  return sentences.length + others.length > 0 && part("method", "How it was measured", others.length > 0 && counted(others.length, "note"),
    () => [sentences.map((text) => make("p", prose(text))), noted(others)], false);
}
function environment() {
  const cards = () => make("div.half", facts.environment.map(([title, list]) =>
    make("section", make("h3", title), make("dl", list.map(([word, value]) => make("div", make("dt", word), make("dd", value)))))));
  return facts.environment?.length > 0 && part("environment", "Machine and build", "", cards, false);
}
function footer() {
  return make("footer", `swarmperf ${facts.tool}. ${facts.served ? "" : "This page works offline and fetches nothing. "}`,
    make("button.plain", {type: "button", click: saveNumbers}, "Save its numbers as JSON"), " ",
    make("span.keys", "Keys: ", [...hasSearch ? ["/"] : [], "j", "k", "Esc"].map((key) => [make("kbd", key), " "])));
}

const isComparison = facts.kind === "comparison", hasSlowdowns = !isComparison && facts.slower?.length > 0;
const hasSearch = [benchmarks, results, runs, facts.targets?.list, facts.charts, ...(facts.tables || []).map(({rows}) => rows)].flat().filter(Boolean).length > 8;
const comparedVersions = [...facts.kicker, facts.sides?.before.commit, facts.sides?.after.commit].join(" ");
const overview = make("div", {"data-context": isComparison && comparedVersions},
  branchSwitch(),
  progress(),
  !isComparison && failedBenchmarks(),
  hasSlowdowns ? [warnings(), timeline(), blocks("slower"), answers(), mustHaves()] : [!isComparison && [answers(), mustHaves()], warnings()],
  isComparison ? [allResults(), queue(), failures(), answers(), mustHaves(), declaredCharts(), otherMisses()]
    : [queue(), !hasSlowdowns && timeline(), otherMisses(), declaredCharts(), failures(), !facts.is_backfill && sinceTheRunBefore(),
      blocks("accepted", !hasSlowdowns), !hasSlowdowns && steps(facts.steps, "", "flat"), historyByCategory()],
  // A project that declares its charts doesn't need the charts that are inferred from benchmark names.
  eachTarget(), make("div.half", !facts.charts && !hasCategories() && [peers(), platforms(), growth()], score()),
  whereTimeGoes(),
  benchmarks.length > 0 && allBenchmarks(),
  isComparison && listOf("slower", "Slower since earlier commits"),
  listOf("changed", "Changed, for better or worse"),
  listOf("faster", "Faster"),
  runs.length > 1 && commits(),
  tables(), method(), environment());

// A headline about both slowdowns and targets links to each, because one of them is below the first screen.
if (hasSlowdowns && facts.targets) {
  const [slowdowns, ...targets] = document.querySelector("h1").childNodes;
  slowdowns.parentNode.replaceChildren(make("a", {href: "#first-slowdown"}, slowdowns),
    make("a", {href: overview.querySelector("#must-haves") ? "#must-haves" : "#targets"}, targets));
}
for (const words of document.querySelectorAll("h1, h1 *")) {
  for (const node of [...words.childNodes]) if (node instanceof Text) node.replaceWith(make("span", breakable(node.data)));
}
const content = document.getElementById("content"), detail = make("section.detail", {hidden: true, tabindex: -1});
content.replaceChildren(overview, detail);
if (hasSearch) document.querySelector("body > header").append(searchField());
if (facts.kind !== "empty") content.append(footer());

// The hash names a comparison of two runs, a benchmark, or a section. Going back restores the scroll position and the focus.
let shownHash, left;
function follow() {
  if (location.hash === shownHash) return;
  let address = "";
  try {
    address = decodeURIComponent(location.hash.slice(1));
  } catch {
    // A malformed hash is ignored.
  }
  const [, older, newer] = /^compare=(.*?)\.\.(.*)$/.exec(address) || [];
  const isTwoRuns = older !== undefined && runs.length > 0, focused = document.activeElement;
  const shown = isTwoRuns ? comparison(older, newer) : hasPage(address) ? benchmarkPage(address) : undefined;
  const isReturning = overview.hidden && (!address || location.hash === left.hash);
  if (!overview.hidden) left = {hash: shownHash, y: scrollY, focused};
  shownHash = location.hash;
  forgetFigures(detail);
  detail.replaceChildren(...shown ? [make("a.back", {href: "#"}, "← Whole report"), ...shown.flat(Infinity).filter(Boolean)] : []);
  overview.hidden = Boolean(shown);
  detail.hidden = !shown;
  if (hasSearch) searchIn(isTwoRuns ? detail : shown ? null : overview);
  if (shown) {
    scrollTo(0, Math.min(scrollY, detail.offsetTop - 8));
    // Each arrow key in the chooser of commits shows another comparison, whose chooser has to take the next key.
    const chooser = focused instanceof HTMLSelectElement && detail.querySelector(`select[aria-label=${focused.ariaLabel}]`);
    (chooser || detail).focus({preventScroll: true});
  } else if (isReturning) {
    if (focused.id === "find") return;  // The reader is typing.
    scrollTo(0, left.y);
    left.focused.focus({preventScroll: true});
  } else {
    const place = address && document.getElementById(address);
    for (let at = place; at; at = at.parentElement) if (at instanceof HTMLDetailsElement) at.open = true;
    if (place) place.scrollIntoView();
  }
}
addEventListener("hashchange", follow);
addEventListener("popstate", () => setTimeout(follow));  // Chromium sends no hashchange if the query changes, too.
follow();

addEventListener("keydown", (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey || /^(INPUT|TEXTAREA|SELECT)$/.test(/** @type {Element} */ (event.target).tagName)) return;
  if (event.key === "/" && document.getElementById("find")) {
    event.preventDefault();
    document.getElementById("find").focus();
  } else if (event.key === "Escape" && !detail.hidden) {
    location.hash = "";
  } else if (event.key === "j" || event.key === "k") {
    const step = event.key === "j" ? 1 : -1;
    if (!detail.hidden) {
      const ids = [...paged], to = ids[ids.indexOf(decodeURIComponent(location.hash.slice(1))) + step];
      if (to) location.hash = to;
      return;
    }
    const links = [...overview.querySelectorAll("a.name")].filter((one) => one.checkVisibility()), at = links.indexOf(document.activeElement);
    (at < 0 ? links.find((one) => one.getBoundingClientRect().top > 0) : links[at + step])?.focus();
  }
});
