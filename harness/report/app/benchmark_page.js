// Builds the detail page of a benchmark, at #id, with everything that the report has about it.
import {commitOf, make, nameOf, part, signs} from "./elements.js";
import {benchmarks, dayOf, linesOf, processes, profiles, results, runs, valueOf} from "./facts.js";
import {causeOf, profileOf} from "./flame.js";
import {historyView} from "./history.js";
import {typeset} from "./numbers.js";
import {everyProcess} from "./processes.js";
import {oneResult, searchOrAccept} from "./results.js";
import {table} from "./table.js";

export function benchmarkPage(id) {
  const [own, compared, where, alone] = [benchmarks, results, profiles, processes].map((list) => list.filter((one) => one.id === id));
  const {name, about} = [...own, ...compared, ...where, ...alone][0], commands = new Map([...own, ...compared].flatMap((one) => one.steps).map((step) => [step[1], step]));
  return [
    make("h2", nameOf(name, 400), about && make("small", about)),
    make("div", compared.map(oneResult), own.map(oneHistory), alone.map(everyProcess), searchOrAccept([...commands.values()])),
    causeOf([...compared, ...own].find(({cause}) => cause)?.cause, id),
    where.map((one) => [make("h3", "Where the time goes"), profileOf(one)]),
  ];
}

function oneHistory(one) {
  const changes = one.changes.map(({at, words}) => {
    const run = runs[at];
    return make("li", typeset(words), run && [`, ${dayOf(run)}: `, commitOf(run, 160)]);
  });
  const everyRun = () => table([["Day", "text"], ["Commit", "wrap"], ["Machine", "text"], ["Value", "number"]], linesOf(one).flatMap(({machine, points}) =>
    points.map(({at, value}) => [[dayOf(runs[at]), at], make("span", commitOf(runs[at], 120)), machine, [valueOf(one, value), value]])).reverse(), {label: "Every run"});
  return [
    one.change && make("p", make(`b.${one.tone}`, signs[one.tone], typeset(one.change)), one.since && ` since ${one.since}`),
    historyView(one, {height: 300}),
    changes.length + one.events.length > 0 && make("ul", changes, one.events.map((event) => make("li", event))),
    part("", "Every run as a table", "", everyRun, false),
  ];
}
