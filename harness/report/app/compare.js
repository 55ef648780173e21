// Compares two runs, at #compare=OLDER..NEWER. This is the only thing that the page computes itself, from its histories.
import {commitOf, counted, hashOf, link, listed, make, part, signs, steps} from "./elements.js";
import {benchmarks, dayOf, facts, linesOf, nameOfRun, runNamed, runs, valueOf} from "./facts.js";
import {typeset} from "./numbers.js";
import {drawnLater} from "./spark.js";
import {table} from "./table.js";

const hasSessions = facts.served && !facts.live;  // `serve` has a page for each session and for any two commits; `watch` doesn't

// Choosing a commit shows the comparison at once. The button is for the pair that's chosen from the start.
function chooser(from, to, hasButton = false) {
  const show = () => { location.hash = `compare=${ends.map((end) => end.value).join("..")}`; };
  const select = (label, selected) => make("select", {"aria-label": label, change: show},
    runs.map((run) => make("option", {value: nameOfRun(run), selected: run === selected}, `${dayOf(run)} · ${hashOf(nameOfRun(run))} "${run.subject.slice(0, 70)}"`)).reverse());
  const ends = [select("older", from), select("newer", to)];
  return make("p.chooser", ends[0], " → ", ends[1], hasButton && make("button", {type: "button", click: show}, "Compare"));
}

const calm = "unchanged", unknown = "with too few runs to tell";

// Returns how much two points can differ by chance, in the unit of their change, or null if that's unknown. Ratios have their intervals.
// Absolute times also move with the machine, from run to run.
function noiseBetween(one, a, b) {
  const errorOf = ({value, low, high}) => Math.max(value - low, high - value) * (one.difference?.times ?? 100 / Math.abs(value || 1));
  const ofIntervals = Math.hypot(errorOf(a), errorOf(b));
  return one.scaled_to ? ofIntervals : one.noise === null ? null : Math.max(one.noise, ofIntervals);
}

const wordOf = ({limit, better}, change, noise) => noise === null ? unknown : Math.abs(change) <= noise || Math.abs(change) < limit ? calm
  : !better ? "changed" : (change > 0) === (better === "less") ? "slower" : "faster";

export function comparison(older, newer) {
  const named = [older, newer].map(runNamed), missing = [older, newer].find((name) => !runNamed(name));
  if (missing !== undefined) {
    return [make("h2", "Two commits"), make("p", `This report has no run of ${missing.slice(0, 80)}. To compare them: `),
      steps([["Measure both", `swarmperf ab ${[older, newer].map((name) => name.replace(/[^\w./~^-]/g, "")).join(" ")}`]], "", "flat"), chooser(runs[0], runs.at(-1), true)];
  }
  const [from, to] = named.toSorted((a, b) => a.at - b.at);  // In the other order, a slowdown would be called faster.
  // A commit includes its runs on every machine.
  const isOf = (run) => ({at}) => at === run.at || nameOfRun(run) === run.commit && runs[at].commit === run.commit && runs[at].isDirty === run.isDirty;
  const rows = benchmarks.flatMap((one) => linesOf(one).flatMap(({points}) => {
    const [a, b] = [from, to].map((run) => points.findLast(isOf(run)));
    if (!a || !b) return [];
    const step = b.value - a.value, size = step && Math.abs(step / a.value);  // relative, so that changes in different units can be sorted
    const change = one.difference ? one.difference.times * step : 100 * Math.sign(step) * size, noise = noiseBetween(one, a, b), word = wordOf(one, change, noise);
    return [{one, a, b, change, size, noise, word, tone: {slower: "worse", faster: "better"}[word] || ""}];
  })).sort((l, r) => Number(!l.tone) - Number(!r.tone) || r.size - l.size);
  const counts = ["slower", "faster", "changed", calm, unknown].map((word) => rows.filter((row) => row.word === word)).filter((some) => some.length);
  const percent = " %", unitOf = ({difference}) => difference ? difference.unit : percent;
  const sized = (one, change) => {
    const size = Math.abs(change), number = unitOf(one) === percent ? size.toFixed(size < 9.95 ? 1 : 0) : Number(size.toPrecision(6));
    return !Number.isFinite(change) ? "from 0" : `${change > 0 ? "+" : change < 0 ? "−" : ""}${number}${unitOf(one)}`;
  };
  const areTwo = from.commit && to.commit && from.commit !== to.commit && !from.isDirty && !to.isDirty;
  return [
    make("h2", !rows.length ? "No benchmark was measured in both" : rows.every(({word}) => word === calm) ? "Nothing changed beyond the noise and the tolerance"
      : counts.map((some, i) => [i > 0 && ", ", make(`span.${some[0].tone}`, `${some.length} ${some[0].word}`)])),
    chooser(named[0], named[1]),
    from !== named[0] && make("p.notice", "The first commit is the newer one. The changes are those from ", commitOf(from), " to ", commitOf(to), "."),
    make("p.muted", rows.every(({one}) => one.scaled_to) ? "A change counts if it exceeds both points' intervals and the tolerance."
      : "One run of each, measured at different times, so only large changes are certain."),
    areTwo && steps([["For a verdict, measure both side by side", `swarmperf ab ${from.commit} ${to.commit}`]], "", "flat"),
    areTwo && make("p", facts.repository && link("What changed in the code", `${facts.repository}/compare/${from.commit}...${to.commit}`),
      hasSessions && [" ", make("a", {href: `/compare/${from.commit}..${to.commit}`}, "All that is stored about both")]),
    rows.length > 0 && make("div", {"data-context": named.map(({commit, subject, author, tag}) => `${commit} ${subject} ${author} ${tag}`).join(" ")}, table([["Benchmark", "name"], ["History", "drawn"], ["Change", "number"], ["Before → after", "ends"], ["Noise", "number"]],
      rows.map(({one, a, b, change, size, noise, tone}) => [listed(one), drawnLater(one), [make("b", signs[tone], sized(one, change)), Math.sign(change) * size, tone],
        `${valueOf(one, a.value)} → ${valueOf(one, b.value)}`, noise === null ? "unknown" : [`± ${Number(noise.toPrecision(2))}${unitOf(one)}`, noise]]),
      {label: "Both runs", kind: "stacked"})),
  ];
}

// Lists the commits, newest first, with the changes that each caused.
export function commits() {
  const changed = new Map(), newest = nameOfRun(runs.at(-1));
  for (const one of benchmarks) for (const change of one.changes) changed.set(change.at, [...changed.get(change.at) || [], [one, change]]);
  const changes = (run) => {
    const all = changed.get(run.at) || [];
    const first = all.slice(0, 3).map(([one, {tone, text}], i) => [i > 0 && ", ", make(`span.${tone}`, signs[tone], typeset(text)), " ", listed(one)]);
    return make("span", first, all.length > 3 && ` and ${all.length - 3} more`);
  };
  const compare = (run) => {
    const name = nameOfRun(run);
    return name === newest ? "" : make("a", {href: `#compare=${name}..${newest}`, "aria-label": `Compare ${hashOf(name)} with the newest`}, hashOf(name));
  };
  const day = (run) => [hasSessions ? make("a", {href: `/session/${run.session}`}, dayOf(run)) : dayOf(run), run.time];
  const rows = () => [...runs].reverse().map((run) => [day(run), make("span", commitOf(run, 120), run.tag && ` (${run.tag})`), run.author, changes(run), compare(run)]);
  return part("commits", "Compare two commits", counted(runs.length, "run"), () => [chooser(runs[0], runs.at(-1), true),
    table([["Day", "text"], ["Commit", "wrap"], ["Author", "text"], ["Changed", "wrap"], ["Compare with the newest", "text"]], rows(), {label: "All runs"})], false);
}
