// Charts the history of a benchmark: its levels, the tolerance as a band, and a vertical line at each commit that changed it.
import {choose, chosen, onChoice} from "./address.js";
import {colour, commitOf, hashOf, make} from "./elements.js";
import {dayOf, linesOf, runs, valueOf} from "./facts.js";
import {chartTitle, figure, forgetFigures} from "./figure.js";
import {typeset} from "./numbers.js";
import {coveringScale, penOf, plot} from "./plot.js";
import {zoomOf} from "./zoom.js";

export function historyView(benchmark, options) {
  if (!benchmark.absolute) return historyChart(benchmark, options);
  // A commit with the same code as an earlier one has that one's times, too.
  const carried = benchmark.lines.flatMap((line) => line.carried ?? []), lines = benchmark.absolute.map((line) => ({...line, carried}));
  const measured = {...benchmark, lines, change: "", changes: [], marks: [], tone: "", tolerance: undefined, scaled_to: ""};
  measured.value = valueOf(measured, linesOf(measured).at(-1).points.at(-1).value);
  const name = `view.${benchmark.id}`, place = make("div"), meaning = make("span");
  const toggle = make("button.plain", {type: "button", click: () => choose(name, chosen(name) ? "" : "times")});
  onChoice(name, place, (view) => {
    forgetFigures(place);
    place.replaceChildren(historyChart(view ? measured : benchmark, options));
    meaning.textContent = meaningOf(view ? measured : benchmark);
    toggle.textContent = view ? "Show the ratios" : "Show the measured times";
  });
  return make("div", place, make("p.legend", meaning, " ", toggle));
}

const meaningOf = ({scaled_to: machine, absolute}) => (machine ? `Ratios from pairs, scaled to ${machine}, with their 95\u00a0% intervals.`
  : absolute ? "Times as they were measured. They move with the machine." : "");

export function historyChart(benchmark, {height = 230} = {}) {
  const lines = linesOf(benchmark), places = [...new Set(lines.flatMap(({points}) => points.map(({at}) => at)))].sort((a, b) => a - b);
  if (!places.length) return undefined;
  const position = new Map(places.map((at, i) => [at, i]));
  const {tolerance, changes, limits = [], marks = [], tone} = benchmark, unit = 10 ** benchmark.decimals;
  const columnOf = (points) => points.reduce((column, {at, value}) => { column[position.get(at)] = value; return column; }, new Array(places.length).fill(null));
  const columns = lines.map(({points}) => columnOf(points));
  // If a change persists, the points from its first run onwards are coloured, on the line of the machine that shows it.
  const began = tone ? changes.findLast((change) => change.tone === tone && change.kind !== "spike")?.at : undefined;
  const changed = lines.find(({points}) => points.some(({at}) => at === began));
  const coloured = columnOf(changed ? changed.points.filter(({at}) => at >= began) : []);
  const cuts = changes.map((change) => ({...change, x: Math.max(0, (position.get(change.at) ?? 0) - 0.5)}));

  const span = runs[places.at(-1)].time - runs[places[0]].time;
  const hasCommits = new Set(places.map((at) => runs[at].commit)).size > 1, carried = lines.flatMap(({points}) => points.filter(({isCarried}) => isCarried));
  const whenOf = (run) => span > 300 * 86400 ? dayOf(run).slice(-8)
    : span < 2 * 86400 && !hasCommits ? new Date(1000 * run.time).toISOString().slice(11, 16) : dayOf(run).slice(0, -5);

  const zoom = zoomOf(benchmark.id, places.map((at) => runs[at]));
  const draw = (width, density) => {
    const [first, last] = zoom.range(), few = last - first < width / 9;
    const newest = lines.at(-1).points.at(-1), hasKeys = Boolean(tolerance) || limits.length > 0;
    const top = 24, foot = hasKeys ? 18 : 0, axisHeight = hasCommits ? 40 : 26;
    const under = (chart) => {
      const pen = penOf(chart, density);
      if (tolerance) pen.fill("band", pen.to.left, pen.y(tolerance.high), pen.to.right - pen.to.left, pen.y(tolerance.low) - pen.y(tolerance.high));
      if (!benchmark.scaled_to) return;
      for (const {points} of lines) {
        const edge = (end) => points.map((point) => [pen.x(position.get(point.at)), pen.y(point[end])]);
        pen.area("base", [...edge("high"), ...edge("low").reverse()]);
      }
    };
    // All labels lie outside the plot's area, so that no line can cross them.
    const over = (chart) => {
      const pen = penOf(chart, density), {left, right, top: roof, bottom} = pen.to, gap = 6 * pen.ratio;
      pen.write(benchmark.unit.trim() || "count", left - gap, roof - 2 * gap, "muted", {align: "right"});
      if (Math.abs(pen.x(position.get(newest.at)) - right) < 1) pen.write(benchmark.value, right + gap, pen.y(newest.value) + 0.7 * gap, tone || "ink", {bold: true});
      const keyLine = bottom + (axisHeight + 12) * pen.ratio;
      let keyLeft = left;
      for (const [limit, words] of limits) {
        // A target that's far away would flatten the line, so only its key says where it is.
        const y = pen.y(limit), text = `${words}${y < roof ? " ↑" : y > bottom ? " ↓" : ""}`;
        if (y >= roof && y <= bottom) pen.line("muted", [6, 3], left, y, right, y);
        if (keyLeft + 4 * gap + pen.wide(text) > chart.ctx.canvas.width) continue;
        pen.line("muted", [6, 3], keyLeft, keyLine - 0.7 * gap, keyLeft + 3 * gap, keyLine - 0.7 * gap);
        pen.write(text, keyLeft + 4 * gap, keyLine, "muted");
        keyLeft += 6 * gap + pen.wide(text);
      }
      if (tolerance && keyLeft + 4 * gap + pen.wide(tolerance.text) <= chart.ctx.canvas.width) {
        pen.fill("band", keyLeft, keyLine - 1.5 * gap, 3 * gap, 1.6 * gap);
        pen.write(tolerance.text, keyLeft + 4 * gap, keyLine, "muted");
      }
      for (const [at] of marks) {
        const x = pen.x(position.get(at));
        if (x >= left - 1 && x <= right + 1) pen.write("◆", x, bottom - gap / 2, "muted", {align: "center"});
      }
      for (const {at, value} of few ? carried : []) {
        if (at >= places[first] && at <= places[last]) pen.hollow(pen.x(position.get(at)), pen.y(value));
      }
      const shown = cuts.filter((cut) => pen.x(cut.x) >= left - 1 && pen.x(cut.x) <= right + 1);
      for (const cut of shown) {
        const x = pen.x(cut.x), paint = cut.tone || "muted", size = typeset(cut.kind === "drift" ? `${cut.text} slowly` : cut.text);
        pen.line(paint, [3, 3], x, roof, x, bottom);
        // A single change has room for its levels.
        const long = `${size}: ${cut.labels.join(" → ")}`, words = shown.length === 1 && cut.words !== cut.text && pen.wide(long, true) < right - left ? long : size;
        pen.write(words, Math.max(left + gap, x - pen.wide(words, true) / 2), roof - 1.5 * gap, paint, {bold: true});
      }
    };
    const rising = coveringScale((height - top - axisHeight) / 36, (chart, low, high) => {
      const isShown = ({at}) => at >= places[first] && at <= places[last];
      const bands = benchmark.scaled_to ? lines.flatMap(({points}) => points.filter(isShown).flatMap((point) => [point.low, point.high])) : [];
      const near = limits.map(([limit]) => limit).filter((limit) => limit > 0.7 * low && limit < 1.3 * high);
      const all = [low, high, tolerance?.low ?? low, tolerance?.high ?? high, ...near, ...bands], least = Math.min(...all), most = Math.max(...all);
      return [least >= 0 && least <= 2 * (most - least) ? 0 : least, most];
    });
    // Tags get their ticks first, and other commits fill the room between them.
    const ticks = (chart, axis, low, high) => {
      const step = Math.max(1, Math.ceil((high - low) * 90 / Math.max(90, width - 130))), taken = [];
      const shown = places.map((_, i) => i).filter((i) => i >= low && i <= high).reverse();
      for (const i of [...shown.filter((one) => runs[places[one]].tag), ...shown]) {
        if (taken.every((other) => Math.abs(other - i) >= step)) taken.push(i);
      }
      return taken.sort((a, b) => a - b);
    };
    const written = (chart, at) => at.map((i, k) => {
      const {tag, commit} = runs[places[i]], [day, before] = [runs[places[i]], runs[places[at[k - 1]]]].map((run) => run && whenOf(run));
      const name = tag.length > 10 ? `…${tag.slice(-9)}` : tag || commit.slice(0, 7);
      return (hasCommits ? `${name}\n` : "") + (day === before ? "" : day);
    });
    const ink = colour("ink"), dot = (paint) => ({show: few, fill: paint, stroke: paint});
    return plot(width, height + foot, density, {
      padding: [top, Math.max(30, 12 + 7.8 * benchmark.value.length), foot, 0],
      scales: {x: {time: false, range: (chart, low, high) => (first < last ? [first, last] : [low, high])}, y: {range: rising.range}},
      series: [...columns.map((_, i) => ({stroke: i === columns.length - 1 ? ink : colour("base"), points: dot(i === columns.length - 1 ? ink : colour("base"))})),
        {stroke: few ? "transparent" : colour(tone || "ink"), points: dot(colour(tone || "ink"))}],
      axes: [{splits: ticks, values: written, size: axisHeight * density},
        {splits: rising.splits, values: (chart, at) => at.map((value) => String(Number((value / unit).toPrecision(6))))}],
      hooks: {drawClear: [under], draw: [over], setCursor: [(chart) => tell(chart.cursor.idx)]},
    }, [places.map((_, i) => i), ...columns, coloured]);
  };

  const machines = [...new Set(lines.slice(0, -1).map(({machine}) => machine))];
  const keys = () => [machines.length > 0 && [make("span.key.new"), ` ${lines.at(-1).machine} `, make("span.key.old"), ` ${machines.join(", ")}. `],
    carried.length ? "● measured, ○ same code as at an earlier point. " : `Each point is one ${benchmark.scaled_to ? "commit" : "run"}. `,
    marks.length > 0 && `◆ ${[...new Set(marks.map(([, words]) => words))].join(", or ")}. `];
  const statusLine = make("span", {role: "status"});
  const tell = (i) => {
    const run = runs[places[i]];
    if (!run) return statusLine.replaceChildren(make("span", keys(), make("span.hint", "Drag to zoom.")));
    const here = lines.flatMap(({machine, points}) => points.filter(({at}) => at === run.at).map(({value, low, high}) =>
      `${valueOf(benchmark, value)}${low < high ? ` (${valueOf({...benchmark, unit: ""}, low)} to ${valueOf({...benchmark, unit: ""}, high)})` : ""}${lines.length > 1 ? ` on ${machine}` : ""}`));
    return statusLine.replaceChildren(make("b", here.join(", ")), ` · ${dayOf(run)} · `, make("span", commitOf(run)), run.author && ` · ${run.author}`, run.tag && ` · ${run.tag}`,
      carried.some(({at}) => at === run.at) ? " · same code as at an earlier point" : "", ...marks.filter(([at]) => at === run.at).map(([, words]) => ` · ${words}`));
  };
  tell(-1);
  const ends = [lines.at(-1).points[0], lines.at(-1).points.at(-1)].map(({at, value}) => `${valueOf(benchmark, value)} on ${dayOf(runs[at])}`);
  const says = `${benchmark.name.slice(0, 200)}: ${ends.join(", ")}. ${changes.map(({words, at}) => `${words} at “${runs[at]?.subject}”`).join(". ")}`;
  const pictureTexts = () => {
    const range = zoom.range().map((i) => runs[places[i]]).map((run) => `${run.tag || hashOf(run.commit)} (${dayOf(run)})`.trim());
    return {subtitle: `From ${range.join(" to ")}, on ${lines.at(-1).machine}`, legend: make("span", keys(), meaningOf(benchmark))};
  };
  const title = [chartTitle(benchmark), benchmark.absolute && !benchmark.scaled_to && "as measured"].filter(Boolean).join(", ");
  return figure({address: benchmark.id, title, says, legend: statusLine, height, zoom, pictureTexts}, draw);
}
