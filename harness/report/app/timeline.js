// Begins the page of a history: a table of what changed at which commit, and then a chart of each benchmark that changed, by category.

// Lists open slowdowns first, and otherwise the newest change. A speed-up that only undid a slowdown stands in that one's row.
function timeline() {
  const most = 12, isOpen = ({one, change}) => change.tone === "worse" && one.tone === "worse" && change.fixed === undefined;
  const rows = benchmarks.flatMap((one) => one.changes
    .filter(({counts, at}) => counts && !one.changes.some(({fixed}) => fixed === at))
    .map((change) => ({one, change})));
  if (!hasCategories() || !rows.length) return undefined;
  rows.sort((a, b) => Number(isOpen(b)) - Number(isOpen(a)) || b.change.at - a.change.at);
  const suspects = ({at, suspects: known}) => !known ? commitOf(runs[at])
    : known.commit ? commitOf({...known, subject: known.title})
      : [known.title.replace(/^One/, "one"), " ", make("a", {href: `#compare=${known.range.join("..")}`}, known.range.map((id) => hashOf(id)).join(".."))];
  const fix = ({one, change}) => suspects(one.changes.find(({at, tone}) => at === change.fixed && tone === "better") ?? {at: change.fixed});
  const state = (row) => row.change.fixed !== undefined ? [make("b", "fixed"), " by ", fix(row)]
    : isOpen(row) ? make("b.worse", row.one.is_accepted ? "worse, as accepted" : "still worse") : row.change.tone === "worse" ? "no longer open" : make("b.better", "better");
  const cells = (row) => [listed(row.one), changeOf(row.change.fixed === undefined ? row.change.tone : "", row.change.text, row.one.metric),
    make("span", row.change.kind === "drift" ? "slowly, since " : "", suspects(row.change)), make("span", state(row))];
  return make("section.card", {id: "timeline"}, make("h2", "What changed"),
    table([["Benchmark", "name"], ["Change", "number"], ["Commit", "wrap"], ["Today", "wrap"]], rows.slice(0, most).map(cells), {label: "What changed", kind: "stacked"}),
    rows.length > most && make("p.muted", `${rows.length - most} more are in the charts below.`));
}

// Further metrics only get a chart if they have a target, or have changed.
function chartedHistories() {
  return benchmarks.filter((one) => one.primary || one.limits || one.changes.some(({counts}) => counts));
}

// A name's first part is its category. A larger history only gets the table of all benchmarks.
function hasCategories() {
  const charted = chartedHistories();
  return Boolean(facts.is_backfill) && charted.length > 1 && charted.length <= 80;
}

function historyByCategory() {
  if (!hasCategories()) return undefined;
  /** @type {Map<string, Map<string, any[]>>} */
  const categories = new Map();
  const all = chartedHistories().sort((a, b) => a.name.localeCompare(b.name, "en", {numeric: true}) || a.platform.localeCompare(b.platform));
  const hasChanged = ({name, metric}) => all.some((one) => one.name === name && one.metric === metric && one.changes.some(({counts}) => counts));
  const steady = all.filter((one) => !hasChanged(one));
  for (const one of all.filter(hasChanged)) {
    const category = one.name.includes("/") ? one.name.split("/")[0] : "Benchmarks", key = `${one.name}\n${one.metric}`;
    const rows = categories.get(category) ?? new Map();
    categories.set(category, rows.set(key, [...rows.get(key) ?? [], one]));
  }
  const chart = (one) => make("div", make("p", make("a", {href: `#${one.id}`}, one.platform), " ", make("b", one.value)), historyChart(one, {height: 170}));
  const card = (/** @type {any[]} */ platforms) => make(platforms.length > 1 ? "section.card.whole" : "section.card",
    make("h3", nameOf(platforms[0].name, 100), make("span.muted", ` ${platforms[0].metric}`)), make("div.platforms", platforms.map(chart)));
  const overview = steady.length > 0 && make("section.card", {id: "steady"}, make("h2", `No change in ${counted(steady.length, "benchmark")}`),
    make("ul.overview", steady.map((one) => make("li", make("span", listed(one)), drawnLater(one), make("b", one.value)))));
  return [[...categories].map(([name, rows]) => make("section.category.trends", make("h2", name), make("div", [...rows.values()].map(card)))), overview];
}
