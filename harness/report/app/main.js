// Assembles the page, routes by the URL's hash, and handles the keys: / searches, j and k move between benchmarks, Escape goes back.
import {benchmarkPage} from "./benchmark_page.js";
import {branchSwitch} from "./branches.js";
import {commits, comparison} from "./compare.js";
import {breakable, counted, listed, make, nameOf, part, prose, steps} from "./elements.js";
import {benchmarks, facts, hasPage, paged, profiles, results, runs} from "./facts.js";
import {forgetFigures, saveFile} from "./figure.js";
import {profileOf} from "./flame.js";
import {growth} from "./growth.js";
import {progress, queue} from "./live.js";
import {peers, platforms} from "./peers.js";
import {answers, declaredCharts} from "./plan.js";
import {withProcesses} from "./processes.js";
import {allResults} from "./results.js";
import {search} from "./search.js";
import {blocks} from "./slowdowns.js";
import {table, tablePart} from "./table.js";
import {eachTarget, mustHaves, otherMisses, score} from "./targets.js";
import {allBenchmarks, hasCategories, historyByCategory, timeline} from "./timeline.js";

const notes = (urgent) => (facts.notes || []).filter((note) => Boolean(note.urgent) === urgent);
const noted = (list) => make("ul", list.map(({code, subject, text}) =>
  make("li", make("span.muted", `${code} `), subject && [make("b", nameOf(subject)), ": "], prose(text))));
const listOf = (id, title) => facts[id]?.length > 0 && part(id, title, counted(facts[id].length, "commit"), () => blocks(id, false), facts[id].length < 4);

function failures() {
  const list = facts.failures || [];
  return list.length > 0 && part("failures", "Runs that failed", String(list.length), () => make("ul", list.map((text) => make("li", prose(text)))), list.length < 6);
}
const failedBenchmarks = () => facts.failed && make("section.notice", {id: "failed"},
  make("p", make("b.worse", "Failed: "), prose(facts.failed), ". ", make("a", {href: "#failures"}, "See why")));
function whereTimeGoes() {
  const cards = () => profiles.map((one) => make("section.card", make("h3", listed(one)), profileOf(one)));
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
  const saveFacts = () => saveFile("report.json", new Blob([JSON.stringify(facts)]));
  return make("footer", `swarmperf ${facts.tool}. ${facts.served ? "" : "This page works offline and fetches nothing. "}`,
    make("button.plain", {type: "button", click: saveFacts}, "Save its numbers as JSON"), " ",
    make("span.keys", "Keys: ", ["/", "j", "k", "Esc"].map((key) => [make("kbd", key), " "])));
}

const isComparison = facts.kind === "comparison";
const overview = make("div",
  branchSwitch(),
  progress(),
  !isComparison && [failedBenchmarks(), answers(), mustHaves()],
  notes(true).length > 0 && make("section.notice", noted(notes(true))),
  isComparison ? [allResults(), queue(), failures(), answers(), mustHaves(), declaredCharts(), otherMisses()]
    : [queue(), timeline(), otherMisses(), declaredCharts(), failures(), !facts.is_backfill && sinceTheRunBefore(), blocks("slower"),
      blocks("accepted", !facts.slower?.length),
      !facts.slower?.length && steps(facts.steps, "", "flat"), historyByCategory()],
  // A project that declares its charts doesn't need the charts that are inferred from benchmark names.
  eachTarget(), make("div.half", !facts.charts && !hasCategories() && [peers(), platforms(), growth()], score()),
  whereTimeGoes(),
  benchmarks.length > 0 && allBenchmarks(),
  isComparison && listOf("slower", "Slower since earlier commits"),
  listOf("changed", "Changed, for better or worse"),
  listOf("faster", "Faster"),
  runs.length > 1 && commits(),
  tables(), method(), environment());

for (const words of document.querySelectorAll("h1, h1 *")) {
  for (const node of [...words.childNodes]) if (node instanceof Text) node.replaceWith(make("span", breakable(node.data)));
}
const content = document.getElementById("content"), detail = make("section.detail", {hidden: true, tabindex: -1});
content.replaceChildren(overview, detail);
if (benchmarks.length + results.length > 8) document.querySelector("body > header").append(search(overview));
if (facts.kind !== "empty") content.append(footer());

// The hash names a comparison of two runs, a benchmark, or a section. Going back restores the scroll position and the focus.
let left = 0, from = null;
function follow() {
  let address = "";
  try {
    address = decodeURIComponent(location.hash.slice(1));
  } catch {
    // A malformed hash is ignored.
  }
  const [, older, newer] = /^compare=(.*?)\.\.(.*)$/.exec(address) || [];
  const shown = older !== undefined && runs.length ? comparison(older, newer) : hasPage(address) ? benchmarkPage(address) : undefined;
  if (!overview.hidden) [left, from] = [scrollY, document.activeElement];
  forgetFigures(detail);
  detail.replaceChildren();
  overview.hidden = Boolean(shown);
  detail.hidden = !shown;
  if (shown) {
    detail.append(make("a.back", {href: "#"}, "← Whole report"), ...shown.flat(Infinity).filter(Boolean));
    scrollTo(0, Math.min(scrollY, detail.offsetTop - 8));
    detail.focus({preventScroll: true});
    return;
  }
  const place = address && document.getElementById(address);
  for (let at = place; at; at = at.parentElement) if (at instanceof HTMLDetailsElement) at.open = true;
  if (place) place.scrollIntoView();
  else {
    scrollTo(0, left);
    from?.focus({preventScroll: true});
  }
}
addEventListener("hashchange", follow);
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
