// Charts the history of a benchmark: its levels, the tolerance as a band, and a vertical line at each commit that changed it.
function historyView(benchmark, options) {
  if (!benchmark.absolute) return historyChart(benchmark, options);
  const measured = {...benchmark, lines: benchmark.absolute, changes: [], marks: [], tone: "", tolerance: undefined, scaled_to: ""};
  const place = make("div"), show = (isAbsolute) => {
    forgetFigures(place);
    const toggle = make("button.plain", {type: "button", click: () => { show(!isAbsolute); place.querySelector("button.plain").focus(); }},
      isAbsolute ? "Show the ratios" : "Show the measured times");
    place.replaceChildren(historyChart(isAbsolute ? measured : benchmark, options), make("p.legend", isAbsolute
      ? "Times as they were measured. They move with the machine. " : `Ratios from pairs, scaled to ${benchmark.scaled_to}, with their 95\u00a0% intervals. `, toggle));
  };
  show(false);
  return place;
}

function historyChart(benchmark, {height = 230} = {}) {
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

  const draw = (width, zoom) => {
    const few = places.length <= width / 9;
    const under = (chart) => {
      const pen = penOf(chart, zoom);
      if (tolerance) pen.fill("band", pen.to.left, pen.y(tolerance.high), pen.to.right - pen.to.left, pen.y(tolerance.low) - pen.y(tolerance.high));
      if (!benchmark.scaled_to) return;
      for (const {points} of lines) {
        const edge = (end) => points.map((point) => [pen.x(position.get(point.at)), pen.y(point[end])]);
        pen.area("base", [...edge("high"), ...edge("low").reverse()]);
      }
    };
    const over = (chart) => {
      const pen = penOf(chart, zoom), {left, right, top, bottom} = pen.to, gap = 6 * pen.ratio;
      pen.write(benchmark.unit.trim() || "count", left - gap, top - 2 * gap, "muted", {align: "right"});
      for (const [limit, words] of limits) {
        const y = pen.y(limit);
        // A target that's far away would flatten the line, so it stays at the edge, with an arrow.
        const shown = Math.max(top, Math.min(bottom, y));
        pen.line("muted", [6, 3], left, shown, right, shown);
        pen.write(`${y < top ? "↑ " : y > bottom ? "↓ " : ""}${words}`, left + gap, y < top ? shown + 3 * gap : shown - gap, "muted");
      }
      for (const [at] of marks) {
        const x = pen.x(position.get(at));
        if (x >= left - 1 && x <= right + 1) pen.write("◆", x, bottom - gap / 2, "muted", {align: "center"});
      }
      for (const {at, value} of few ? carried : []) pen.hollow(pen.x(position.get(at)), pen.y(value));
      let from = left, free = -Infinity;
      const level = (value, words, to, paint, isLast) => {
        if (value === null || value === undefined) return;
        const size = pen.wide(words, true), start = isLast ? right - size : benchmark.scaled_to ? to - gap - size : from + gap;
        if (!isLast && to < from + gap + size) return;
        // The label goes above the tolerance band, and above any points that are higher than the level.
        const below = columns.flatMap((column) => column.filter((one, i) => one !== null && pen.x(i) > start - gap && pen.x(i) < start + size + gap));
        const band = tolerance && value >= tolerance.low && value < tolerance.high ? tolerance.high : value;
        pen.write(words, start, Math.max(top + 1.5 * gap, pen.y(Math.max(band, ...below)) - 1.5 * gap), paint, {bold: true});
      };
      cuts.forEach((cut, i) => {
        const x = pen.x(cut.x), paint = cut.tone || "muted";
        if (x < left - 1 || x > right + 1) return;
        pen.line(paint, [3, 3], x, top, x, bottom);
        const words = cut.kind === "drift" ? `${cut.text} slowly` : cut.text, size = pen.wide(words, true), start = Math.max(left + gap, x - size / 2);
        if (start > free) {
          pen.write(words, start, top - gap, paint, {bold: true});
          free = start + size + gap;
        }
        // If the line drifts between two steps, the next label isn't where this step ends, and would contradict its size.
        if (i === cuts.length - 1 || cut.after === cuts[i + 1].before) level(cut.before, cut.labels[0], x, "ink", false);
        from = x;
        if (i < cuts.length - 1) return;
        // A backfill's last point has one estimate, which is also in the heading. Noisy runs get the level of all since the change.
        if (facts.is_backfill || benchmark.scaled_to) level(lines.at(-1).points.at(-1).value, benchmark.value, right, tone || "ink", true);
        else level(cut.after, cut.labels[1], right, cut.tone || "ink", true);
      });
      if (tolerance) {
        const now = lines.at(-1).points.at(-1).value, isBelow = now < tolerance.low;
        pen.write(tolerance.text, right, isBelow ? pen.y(tolerance.high) - gap : pen.y(tolerance.low) + 2.3 * gap, "muted", {align: "right"});
      }
    };
    const range = (chart, low, high) => {
      const near = limits.map(([limit]) => limit).filter((limit) => limit > 0.7 * low && limit < 1.3 * high);
      const all = [low, high, tolerance?.low ?? low, tolerance?.high ?? high, ...near], least = Math.min(...all), most = Math.max(...all);
      const reach = most - least || Math.abs(most) || 1;
      return [least >= 0 && least <= 4 * reach ? 0 : least - 0.3 * reach, most + 0.22 * reach];
    };
    // Tags get their ticks first, and other commits fill the room between them.
    const ticks = (chart, axis, low, high) => {
      const step = Math.max(1, Math.ceil((high - low) * 90 / Math.max(90, width - 90))), chosen = [];
      const shown = places.map((_, i) => i).filter((i) => i >= low && i <= high).reverse();
      for (const i of [...shown.filter((one) => runs[places[one]].tag), ...shown]) {
        if (chosen.every((other) => Math.abs(other - i) >= step)) chosen.push(i);
      }
      return chosen.sort((a, b) => a - b);
    };
    const written = (chart, at) => at.map((i, k) => {
      const {tag, commit} = runs[places[i]], [day, before] = [runs[places[i]], runs[places[at[k - 1]]]].map((run) => run && whenOf(run));
      const name = tag.length > 10 ? `…${tag.slice(-9)}` : tag || commit.slice(0, 7);
      return (hasCommits ? `${name}\n` : "") + (day === before ? "" : day);
    });
    const ink = colour("ink"), dot = (paint) => ({show: few, fill: paint, stroke: paint});
    return plot(width, height, zoom, {
      padding: [24, 30, 0, 0], scales: {x: {time: false, range: (chart, low, high) => [low, high]}, y: {range}},
      series: [...columns.map((_, i) => ({stroke: i === columns.length - 1 ? ink : colour("base"), points: dot(i === columns.length - 1 ? ink : colour("base"))})),
        {stroke: few ? "transparent" : colour(tone || "ink"), points: dot(colour(tone || "ink"))}],
      axes: [{splits: ticks, values: written, size: (hasCommits ? 40 : 26) * zoom}, {values: (chart, at) => at.map((value) => String(Number((value / unit).toPrecision(6))))}],
      hooks: {drawClear: [under], draw: [over], setCursor: [(chart) => tell(chart.cursor.idx)]},
    }, [places.map((_, i) => i), ...columns, coloured]);
  };

  const statusLine = make("span", {role: "status"});
  const tell = (i) => {
    const run = runs[places[i]];
    if (!run) return statusLine.replaceChildren(carried.length ? "● measured, ○ same code as at an earlier point. " : `Each point is one ${benchmark.scaled_to ? "commit" : "run"}. `,
      marks.length ? `◆ ${[...new Set(marks.map(([, words]) => words))].join(", or ")}. ` : "",
      make("span.hint", "Drag to zoom."));
    const here = lines.flatMap(({machine, points}) => points.filter(({at}) => at === run.at).map(({value, low, high}) =>
      `${valueOf(benchmark, value)}${low < high ? ` (${valueOf({...benchmark, unit: ""}, low)} to ${valueOf({...benchmark, unit: ""}, high)})` : ""}${lines.length > 1 ? ` on ${machine}` : ""}`));
    return statusLine.replaceChildren(make("b", here.join(", ")), ` · ${dayOf(run)} · `, nameOf(run.subject, 80), run.author && ` · ${run.author}`,
      ...run.commit ? [" · ", link(hashOf(run.commit), run.url)] : [], run.tag && ` · ${run.tag}`,
      carried.some(({at}) => at === run.at) ? " · same code as at an earlier point" : "", ...marks.filter(([at]) => at === run.at).map(([, words]) => ` · ${words}`));
  };
  tell(-1);
  const ends = [lines.at(-1).points[0], lines.at(-1).points.at(-1)].map(({at, value}) => `${valueOf(benchmark, value)} on ${dayOf(runs[at])}`);
  const says = `${benchmark.name.slice(0, 200)}: ${ends.join(", ")}. ${changes.map(({words, at}) => `${words} at “${runs[at]?.subject}”`).join(". ")}`;
  return figure({address: benchmark.id, title: `${benchmark.name.slice(0, 200)} ${benchmark.change}`, says, legend: statusLine, height}, draw);
}
