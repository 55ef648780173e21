// Draws each process of the newest run as a point. The wider the spread, the less stable the benchmark is.
import {counted, make} from "./elements.js";
import {processes} from "./facts.js";
import {chartTitle, figure, whenSeen} from "./figure.js";
import {everyLaunch} from "./results.js";
import {strip, stripAxis, stripScale} from "./strip.js";

const asStrip = (one) => ({...one, tolerance: 0, middle: 0, tone: "", unit: " %", what: "process"});

export function withProcesses({columns, rows, ...more}) {
  const known = new Map(processes.map((one) => [one.id, asStrip(one)]));
  if (!known.size) return {columns, rows, ...more};
  const width = 220, scale = stripScale([...known.values()]), after = columns.findIndex(([title]) => title === "Median") + 1;
  const drawn = (one) => {
    const place = make("span.points-of-run");
    return whenSeen(place, () => place.replaceChildren(strip(one, scale, width, 26)));
  };
  const insert = (list, cell) => [...list.slice(0, after), cell, ...list.slice(after)];
  const title = make("span", "Each process, from the median", stripAxis(scale, width));
  return {...more, columns: insert(columns, [title, "strip"]), rows: rows.map((row) => insert(row, known.has(row[0][3]) ? drawn(known.get(row[0][3])) : ""))};
}

// Charts the processes of one benchmark, in its own unit.
export function everyProcess(one) {
  const {id, launches} = one, title = `${chartTitle(one)}: every process`, count = launches.after.length;
  return figure({address: id, title, height: 180, says: `${counted(count, "process")}, in the order measured`,
    legend: "Every process of the newest run, in the order measured"}, (width, density) => everyLaunch({launches}, width, density));
}
