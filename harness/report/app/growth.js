// Charts how throughput scales with the number of agents.
import {colour, make, part} from "./elements.js";
import {facts} from "./facts.js";
import {figure} from "./figure.js";
import {lineDashes, platformColour} from "./platforms.js";
import {coveringScale, penOf, plot} from "./plot.js";
import {table} from "./table.js";

export function growth() {
  return (facts.growth || []).map(({title, what, lines}, k) => {
    const agents = [...new Set(lines.flatMap(({points}) => points.map(([count]) => count)))].sort((a, b) => a - b), id = `growth-${k}`;
    const says = lines.map(({name, points}) => `${name}: ${points.map(([count, , text]) => `${text} with ${count}`).join(", ")}`).join("; ");
    const platforms = [...new Set(lines.map(({platform}) => platform))].join(", ");
    const rows = lines.flatMap(({name, points}) => points.map(([count, value, text, share]) =>
      [name, [String(count), count], [text, value], share === null ? "" : [`${Math.round(share)} %`, share]]));
    return make("section.card", {id, "data-find": `${title} ${what}`}, make("h2", `With ${agents[0]} to ${agents.at(-1)} agents`), make("p.muted", `${title}: ${what}`),
      figure({address: id, title: `${title}: ${what}`, subtitle: platforms, says, legend: "across: agents", height: 250},
        (width, density) => drawGrowth(lines, agents, width, density)),
      part("", "As a table", "", () => table([["Line", "name"], ["Agents", "number"], [what, "number"], ["Of linear growth", "number"]], rows, {label: title}), false));
  });
}

function drawGrowth(lines, agents, width, density) {
  const paints = lines.map(({platform}) => platformColour(platform)), dashes = lineDashes(lines);
  const short = new Intl.NumberFormat("en", {notation: "compact"});
  const names = (chart) => {
    const pen = penOf(chart, density), taken = [];
    for (const [i, {name, points}] of lines.entries()) {
      let y = pen.y(points.at(-1)[1]) + 4 * pen.ratio;
      while (taken.some((other) => Math.abs(other - y) < 13 * pen.ratio)) y += 13 * pen.ratio;
      taken.push(y);
      pen.write(name, pen.to.right + 8 * pen.ratio, y, paints[i]);
    }
  };
  const columns = lines.map(({points}) => agents.map((count) => points.find(([at]) => at === count)?.[1] ?? null));
  const {range, splits} = coveringScale(5, (chart, low, high) => [0, high], 1e-3);
  return plot(width, 250, density, {
    padding: [12, Math.min(width / 3, 14 + 6.6 * Math.max(...lines.map(({name}) => name.length))), 0, 0],
    scales: {x: {time: false, distr: 3, range: (chart, low, high) => [low, high]}, y: {range}},
    series: lines.map((_, i) => {
      const paint = colour(paints[i]);
      return {stroke: paint, dash: dashes[i].map((length) => length * density * devicePixelRatio), points: {show: true, fill: paint, stroke: paint}};
    }),
    axes: [{splits: () => agents, filter: (chart, at) => at, values: (chart, at) => at.map(String)},
      {splits, values: (chart, at) => at.map((value) => short.format(value).toLowerCase())}],
    hooks: {draw: [names]},
  }, [agents, ...columns]);
}
