// Shows the answers at the top of the page, and the charts that the project declares, by category.
import {barChart} from "./bars.js";
import {make} from "./elements.js";
import {facts} from "./facts.js";
import {lineChart} from "./lines.js";

export function answers() {
  return facts.answers?.length > 0 && make("section.answers", facts.answers.map(({question, answer, tone, text, to}) =>
    make("a.card", {href: `#${to}`}, make("span", question), make(`b.${tone}`, answer), make("small", text))));
}

export function declaredCharts() {
  const charts = facts.charts || [];
  const card = (chart) => {
    const note = [chart.ratio && "How many times as fast", chart.note, !chart.ratio && chart.axis?.log && "Logarithmic scale"].filter(Boolean).join(". ");
    const titled = {...chart, title: [chart.category, chart.title].filter(Boolean).join(": ")};
    return make("section.card", {id: chart.id, "data-find": [titled.title, ...(chart.lines ?? chart.rows ?? []).map(({name}) => name)].join(" ")},
      make("h3", chart.title), make("p.muted", note),
      !chart.axis ? make("p", "Not measured on this machine") : (chart.lines ? lineChart : barChart)(titled, note), chart.best && make("p.best", chart.best));
  };
  return [...new Set(charts.map(({category}) => category))].map((name) =>
    make("section.category", make("h2", name || "Charts"), make("div", charts.filter(({category}) => category === name).map(card))));
}
