// Shows the results of a comparison, each with its pairs: the causes first, then the possible changes, and one line for the rest.
import {colour, common, counted, link, listed, make, nameOf, part, steps} from "./elements.js";
import {facts, results} from "./facts.js";
import {chartTitle, figure} from "./figure.js";
import {causeOf} from "./flame.js";
import {typeset} from "./numbers.js";
import {coveringScale, penOf, plot} from "./plot.js";
import {strip, stripAxis, stripLegend, stripScale} from "./strip.js";
import {table} from "./table.js";

export function allResults() {
  const isBelowTolerance = ({word, middle, tolerance, better}) => word === "slower" && better === "less" && middle > 0 && middle < tolerance;
  if (!results.length) return [];
  const calm = results.filter(({word}) => ["same", "new", "skipped"].includes(word)), others = results.filter((one) => !calm.includes(one));
  const scale = results.some(({pairs}) => pairs?.length) && stripScale(results), isShort = calm.length <= 12 && !others.length, first = isShort ? calm : others.filter((one) => !one.is_folded);
  const folded = others.filter((one) => one.is_folded);
  const next = facts.steps?.length ? facts.steps : (others.find(({word}) => word === "slower") || others[0])?.steps;
  const remarks = [scale && make("p.legend", stripLegend(facts.chance)), common && make("p.legend", "… is ", make("span.name", common)),
    others.some(isBelowTolerance) && make("p.legend", "A slowdown can be just below the tolerance: its first pairs were above it, and the new ones, which the row shows, didn't rule that out."),
    facts.sides?.url && make("p", link("What changed in the code", facts.sides.url))];
  const count = (wanted) => calm.filter(({word}) => word === wanted).length;
  const uncompared = ["new", "skipped"].filter(count).map((word) => `${count(word)} ${word}`).join(", ");
  const calmTitle = count("same") > 0 ? `No change in ${counted(count("same"), "benchmark")}` : "Not compared";
  const unchanged = !isShort && calm.length > 0 && part("same", calmTitle, uncompared,
    () => [pairsTable(calm, scale, "Without a change"), !first.length && remarks], !first.length);
  if (!first.length) return [searchOrAccept(next, "accept"), unchanged];
  // Benchmarks with the same line share one card.
  const explained = others.filter(({cause}) => cause), placeOf = ({cause}) => JSON.stringify(cause.lines.length ? cause.lines : cause.text);
  const causes = [...new Set(explained.map(placeOf))].map((place) => explained.filter((one) => placeOf(one) === place));
  const hasOtherCause = (one) => explained.some((other) => other.name === one.name && placeOf(other) !== placeOf(one));
  const title = ([one, ...more]) => [nameOf(one.name, 160), one.about && hasOtherCause(one) && ` on ${one.about}`, " ", make(`span.whole.${one.tone}`, `${one.sign} ${typeset(one.change)}`), more.length > 0 && ` and ${more.length} more`];
  const textOf = (alike) => [...alike.map(({name}) => name), alike[0].cause.text, alike[0].cause.commit].join(" ");
  return [causes.map((alike) => make("section.card", {"data-find": textOf(alike)}, causeOf(alike[0].cause, alike[0].id, title(alike)))),
    make("section.card", pairsTable(first, scale, "What was compared", !isShort), remarks),
    folded.length > 0 && part("more", counted(folded.length, "similar result"), "", () => pairsTable(folded, scale, "Similar results"), false),
    unchanged, searchOrAccept(next, "accept")];
}

// Nobody should accept a slowdown because that's what is offered, so only the commands that look for its cause are in sight.
export function searchOrAccept(list = [], id = "") {
  const searches = list.filter(([, command]) => /^swarmperf (?!accept|regressions accept|gate$)/.test(command)), rest = list.filter((step) => !searches.includes(step));
  return [steps(searches, "", "flat"), rest.length > 0 && part(id, "If this is intended", "", () => steps(rest, ""), false)];
}

function pairsTable(some, scale, label, showsGroups = false) {
  const others = ({group}) => showsGroups && group && [group.others, group.range && make("small", group.range)];
  const width = 330;
  const why = ({remark, functions}) => [remark && make("small", remark), functions.length > 1 && make("small", "changed functions: ",
    functions.slice(0, 3).map((name, i) => [i > 0 && ", ", make("code", nameOf(name, 60))]))];
  const change = (one) => {
    const moved = one.word === "slower" || one.word === "faster";
    return [[make("b", one.sign, " ", moved && typeset(one.change) || one.word), make("small", typeset(moved ? one.interval : one.change))], one.middle ?? 0, one.tone];
  };
  // A result in another unit gets its own axis.
  const pairs = (one) => one.unit === scale.unit ? strip(one, scale, width) : make("span", strip(one, stripScale([one]), width), stripAxis(stripScale([one]), width));
  const ends = (one) => one.before && one.after ? `${one.before} → ${one.after}` : one.after || one.before || one.text, hasEnds = some.some(ends);
  return table([["Benchmark", "name"], ["Change", "change"], ...hasEnds ? [["Before → after", "ends"]] : [],
    ...scale ? [[make("span", "Change of each pair", stripAxis(scale, width)), "strip"]] : []],
    some.map((one) => [[[listed(one), others(one), why(one)], one.name], change(one), ...hasEnds ? [ends(one)] : [],
      ...scale ? [one.pairs?.length ? pairs(one) : ""] : []]), {label, kind: "stacked"});
}

// Shows the details of one result: its pairs, its runs in the order measured, and other metrics.
export function oneResult(one) {
  const scale = one.pairs?.length > 0 && stripScale([one]), name = chartTitle(one);
  const chance = one.low !== null && one.low === one.high ? "" : `${facts.chance || ""} `;  // an exact change has no interval
  const draw = (width) => {
    const axis = stripAxis(scale, width);
    axis.setAttribute("y", 58);
    return make("svg.strip", {width, height: 76, viewBox: `0 0 ${width} 76`}, strip(one, scale, width, 56), axis);
  };
  return [
    make("p", one.about && `${one.about}: `, make(`b.${one.tone}`, one.sign, " ", one.text ? `It ${one.text}` : one.word),
      one.interval && typeset(` (${one.change}, ${chance}${one.interval})`), one.note && `, ${one.note}`),
    scale && figure({address: one.id, title: `${name}: ${one.change}`, says: `${one.change} (${one.interval})`, legend: stripLegend(facts.chance), height: 76}, draw),
    one.launches && figure({address: one.id, title: `${name}: every run`, height: 180,
      says: `${one.launches.before.length} runs before and ${one.launches.after.length} after, in the order measured`,
      legend: [make("span.key.old"), " before ", make(`span.key.new.${one.tone}`), " after, in the order measured"]}, (width, density) => everyLaunch(one, width, density)),
    one.metrics?.length > 0 && table([["Also measured", "name"], ["Before", "number"], ["After", "number"], ["Change", "number"]], one.metrics, {label: "Other metrics"}),
  ];
}

export function everyLaunch({launches: {unit, decimals, before, after}, tone = undefined}, width, density) {
  const places = Array.from({length: Math.max(before.length, after.length)}, (_, i) => i + 1), column = (values) => places.map((i) => values[i - 1] ?? null);
  const series = ["base", tone || "ink"].map(colour).map((paint) => ({stroke: paint, width: 1, points: {show: true, fill: paint, stroke: paint}}));
  const unitAbove = (chart) => {
    const pen = penOf(chart, density);
    pen.write(unit.trim(), pen.to.left - 6 * pen.ratio, pen.to.top - 12 * pen.ratio, "muted", {align: "right"});
  };
  const {range, splits} = coveringScale(3);
  return plot(width, 180, density, {
    padding: [22, 14, 0, 0], scales: {x: {time: false, range: [0.5, places.length + 0.5]}, y: {range}}, series, hooks: {draw: [unitAbove]},
    axes: [{incrs: [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 10000]}, {splits, values: (chart, at) => at.map((value) => String(Number((value / 10 ** decimals).toPrecision(6))))}],
  }, [places, column(before), column(after)]);
}
