// Compares implementations and platforms, for a project that doesn't declare its charts.
import {barChart} from "./bars.js";
import {make} from "./elements.js";
import {facts} from "./facts.js";
import {collator} from "./table.js";

const usuallyShown = 16;

function ratioCard({id, title, note, rows, ratio = undefined}) {
  if (!rows.length) return undefined;
  const section = make("section.card", {id, "data-find": [title, ...rows.map(({name}) => name)].join(" ")});
  const show = (some) => {
    const values = some.flatMap(({bars}) => bars.map(({value}) => value)).filter((value) => value > 0);
    const from = Math.min(1, ...values), to = Math.max(2, ...values);
    const ticks = [0.01, 0.1, 1, 2, 10, 100, 1000].filter((value) => value >= from && value <= to).map((value) => [value, `${value}×`]);
    section.replaceChildren(make("h2", title), make("p.muted", note), barChart({id, title, rows: some, ratio, axis: {log: true, from, to, origin: 1, ticks}}, note));
    if (some.length < rows.length) section.append(make("button", {type: "button", click: () => show(rows)}, `Show all ${rows.length}`));
  };
  show(rows.slice(0, usuallyShown));
  return section;
}

export function peers() {
  const all = facts.peers || [], note = "How many times as fast, at the size where ours does worst";
  const rowsOf = (some, nameFor) => [...new Set(some.map(nameFor))].map((name) => ({name, bars: some.filter((one) => nameFor(one) === name)
    .sort((a, b) => collator.compare(a.platform, b.platform)).map((one) => ({platform: one.platform, value: one.times, text: `${Number(one.times.toPrecision(3))}×`,
      details: `${one.own} instead of ${one.other} (${one.case}, ${one.platform})`}))}));
  return [
    ratioCard({id: "plain-loop", title: "Against the plain loop", note, ratio: true, rows: rowsOf(all.filter(({against}) => against === "naive"), ({name}) => name)}),
    ratioCard({id: "libraries", title: "Against other implementations", note, ratio: true,
      rows: rowsOf(all.filter(({against}) => against !== "naive"), ({name, against}) => `${name} against ${against}`)}),
  ];
}

export function platforms() {
  const rows = (facts.platforms || []).map(({name, case: which, values}) => ({name, bars: values.map(([platform, text, value]) => ({platform, text, value, details: which}))}));
  return ratioCard({id: "platforms", title: "Native, Node and browser", note: "How many times as long as the first", rows});
}
