// Begins the page of a history: a table of what changed at which commit, and then the charts of each category of benchmarks.
import {commitOf, common, counted, hashOf, listed, make, nameOf, part} from "./elements.js";
import {benchmarks, facts, runs} from "./facts.js";
import {historyChart} from "./history.js";
import {changeOf} from "./slowdowns.js";
import {drawnLater} from "./spark.js";
import {table} from "./table.js";

// Lists open slowdowns first, and otherwise the newest change. A speed-up that only undid a slowdown stands in that one's row.
export function timeline() {
  const isOpen = ({one, change}) => change.tone === "worse" && one.tone === "worse" && change.fixed === undefined;
  // Each benchmark that the headline counts as faster has a row, even if none of its steps is beyond the tolerance by itself.
  const gainOf = ({tone, changes}) => {
    const gains = changes.filter((change) => tone === "better" && change.tone === "better" && change.counts !== undefined);
    return gains.findLast(({counts}) => counts) ?? gains.at(-1);
  };
  const rows = benchmarks.flatMap((one) => one.changes
    .filter((change) => change === gainOf(one) || change.counts && !one.changes.some(({fixed}) => fixed === change.at))
    .map((change) => ({one, change})));
  if (!hasCategories() || !rows.length) return undefined;
  rows.sort((a, b) => Number(isOpen(b)) - Number(isOpen(a)) || b.change.at - a.change.at);
  const suspects = ({at, suspects: known}) => !known ? commitOf(runs[at])
    : known.commit ? commitOf({...known, subject: known.title})
      : [known.title.replace(/^One/, "one"), " ", make("a", {href: `#compare=${known.range.join("..")}`}, known.range.map((id) => hashOf(id)).join(".."))];
  const fix = ({one, change}) => suspects(one.changes.find(({at, tone}) => at === change.fixed && tone === "better") ?? {at: change.fixed});
  const isAccepted = ({one, change}) => change.is_accepted ?? one.is_accepted;
  const state = (row) => row.change.fixed !== undefined ? [make("b", "fixed"), " by ", fix(row)]
    : isOpen(row) ? make("b.worse", isAccepted(row) ? "worse, as accepted" : "still worse") : row.change.tone === "worse" ? "no longer open" : make("b.better", "better");
  const cells = (row) => [listed(row.one), changeOf(row.change.fixed === undefined ? row.change.tone : "", row.change.text, row.one.metric),
    make("span", row.change.kind === "drift" ? "slowly, since " : "", suspects(row.change)), make("span", state(row))];
  return make("section.card", {id: "timeline"}, make("h2", "What changed"),
    table([["Benchmark", "name"], ["Change", "number"], ["Commit", "wrap"], ["Today", "wrap"]], rows.map(cells), {label: "What changed", kind: "stacked", shownRows: 12}));
}

// Further metrics only get a chart if they have a target, or have changed.
function chartedHistories() {
  return benchmarks.filter((one) => one.primary || one.limits || one.changes.some(({counts}) => counts));
}

// A name's first part is its category. A larger history only gets the table of all benchmarks.
export function hasCategories() {
  const charted = chartedHistories();
  return Boolean(facts.is_backfill) && charted.length > 1 && charted.length <= 80;
}

const groupedBy = (list, keyOf) => [...new Set(list.map(keyOf))].map((key) => list.filter((one) => keyOf(one) === key));

// Each category charts its benchmarks that changed. If that leaves out a platform, the first benchmark that has it gets a chart, too.
export function historyByCategory() {
  if (!hasCategories()) return undefined;
  const all = chartedHistories().sort((a, b) => a.name.localeCompare(b.name, "en", {numeric: true}) || a.platform.localeCompare(b.platform));
  const figures = groupedBy(all, ({name, metric}) => `${name}\n${metric}`);
  const categoryOf = ([{name}]) => name.includes("/") ? name.split("/")[0] : "Benchmarks";
  const hasChanged = ({change, changes}) => change || changes.some(({counts}) => counts);
  const chart = (one) => make("div", make("p", make("a", {href: `#${one.id}`}, one.platform), " ", make("b", one.value)), historyChart(one, {height: 170}));
  const card = (/** @type {any[]} */ platforms) => make(platforms.length > 1 ? "section.card.whole" : "section.card",
    {"data-find": [platforms[0].name, ...platforms.flatMap(({platform, metric}) => [platform, metric])].join(" ")},
    make("h3", nameOf(platforms[0].name, 100), make("span.muted", ` ${platforms[0].metric}`)), make("div.platforms", platforms.map(chart)));
  const category = (own) => {
    const shown = new Set(own.filter((platforms) => platforms.some(hasChanged)));
    for (const platforms of own.filter(([{primary}]) => primary).sort((a, b) => b.length - a.length)) {
      const charted = [...shown].flat().map(({platform}) => platform);
      if (platforms.some(({platform}) => !charted.includes(platform))) shown.add(platforms);
    }
    return make("section.category.trends", make("h2", categoryOf(own[0])), make("div", own.filter((platforms) => shown.has(platforms)).map(card)));
  };
  const changed = new Set(benchmarks.filter(hasChanged).map(({name}) => name));
  return [groupedBy(figures, categoryOf).map(category), steadyBenchmarks(all.filter(({name}) => !changed.has(name)))];
}

// A benchmark counts once, as in the headline, however many platforms and metrics it has.
function steadyBenchmarks(histories) {
  const steady = groupedBy(histories, ({name}) => name);
  const row = (own) => make("li", listed({...own[0], about: ""}), own.map((one) => [make("small", one.about || one.platform), drawnLater(one), make("b", one.value)]));
  return steady.length > 0 && make("section.card", {id: "steady"}, make("h2", `No change in ${counted(steady.length, "benchmark")}`), make("ul.overview", steady.map(row)));
}

// Lists every benchmark, starting with those that changed.
export function allBenchmarks() {
  const rowOf = (one) => [listed(one), drawnLater(one), changeOf(one.tone, one.change, one.since && `since ${one.since}`), one.value];
  return part("benchmarks", "All benchmarks", common && `… is ${common}`, () => table(
    [["Benchmark", "name"], ["History", "drawn"], ["Change", "number"], ["Newest", "number"]], benchmarks.map(rowOf), {label: "All benchmarks", kind: "stacked"}),
  !hasCategories());
}
