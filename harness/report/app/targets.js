// Shows the targets of a run: the must-haves, the other misses, every target as a point, and the history of the score.
import {colour, counted, make, part, prose, wordsOf} from "./elements.js";
import {facts} from "./facts.js";
import {figure} from "./figure.js";
import {plot} from "./plot.js";
import {table} from "./table.js";

/** @type {[number, string][]} */
const ticksOfTimes = [[0.01, "100 times worse"], [0.1, "10 times worse"], [1, "target"], [10, "10 times better"], [100, "100"], [1000, "1,000"], [10000, "10,000"]];
const statusOf = {
  missed: {word: "missed", tone: "worse", order: 0},
  unsure: {word: "unsure", tone: "", order: 1},
  met: {word: "met", tone: "better", order: 2},
  unmeasured: {word: "not measured yet", tone: "", order: 3},
  unmeasurable: {word: "can't be measured here", tone: "", order: 4},
};

// Met targets come last.
const urgencyOf = ({status}) => (status === "met" ? 9 : statusOf[status].order);

export function mustHaves() {
  if (facts.targets?.must_haves) return make("section.card", {id: "must-haves"}, make("h2", "Must-haves"), platformTable(facts.targets));
  const rows = (facts.targets?.list || []).filter(({tier, repeats}) => tier === 1 && !repeats);
  rows.sort((a, b) => urgencyOf(a) - urgencyOf(b));
  return rows.length > 0 && make("section.card", {id: "must-haves"}, make("h2", "Must-haves"), statusTable("Must-haves", rows));
}

// Only the first group is open, because it has the work that's left.
export function otherMisses() {
  const {list, groups = []} = facts.targets || {};
  const shown = groups.map(({name, targets}) => ({name, rows: targets.map((i) => list[i]).filter(({tier}) => tier > 1)})).filter(({rows}) => rows.length > 0);
  return shown.length > 0 && make("section.card", {id: "misses"}, make("h2", "Other targets that aren't met"), shown.map(({name, rows}, i) =>
    part(`misses-${i}`, name[0].toUpperCase() + name.slice(1), counted(rows.length, "target"), () => statusTable(name, rows), i === 0)));
}

// The reason why this machine can't reach a target is shown first. The note also begins with that reason, so restOfNote() strips it.
const reasonOf = (one) => one.limited_by && make("span.reason", one.limited_by);
const restOfNote = ({note, limited_by: reason = ""}) => reason && note.startsWith(reason) ? note.slice(reason.length).replace(/^; /, "") : note;

export function eachTarget() {
  const {list = [], text, rest} = facts.targets || {}, title = `${text}${rest}`;
  const legend = make("span", "Each point is a target: ", make("span.better", "● met"), ", ", make("span.worse", "● missed"),
    list.some(({status}) => status === "unsure") && ", ● unsure", ", ○ not measured yet");
  return list.length > 0 && make("section.card", {id: "targets"}, make("h2", "Each target"),
    figure({address: "targets", title, says: `${title}; the table below lists them`, legend, height: 300}, (width) => pointsOf(list.filter(({repeats}) => !repeats), width)),
    part("every-target", "All targets as a table", counted(list.length, "target"), () => targetTable(list), false));
}

// Draws a row for each section of the plan, on a logarithmic scale. On narrow pages, the section's name is above its points.
function pointsOf(list, width) {
  const drawn = list.filter(({status, times}) => times !== null || status === "unmeasured");
  const sections = [...new Set(drawn.map(({section}) => section))], known = list.map(({times}) => times).filter((times) => times > 0);
  const isWide = width > 640, row = isWide ? 22 : 38, top = 26, begin = isWide ? 298 : 34, height = top + row * sections.length + 4;
  const least = Math.max(0.01, Math.min(0.1, ...known)), most = Math.min(10000, Math.max(10, ...known));
  const x = (times) => begin + (width - begin - 34) * Math.log(Math.min(most, Math.max(least, times)) / least) / Math.log(most / least);
  const marks = ticksOfTimes.filter(([times]) => times >= least && times <= most && (isWide || times < 1000));
  const points = (section, i) => {
    const here = list.filter((one) => one.section === section), y = top + row * (i + 0.5) + (isWide ? 0 : 8);
    const open = here.filter(({status}) => status === "unmeasured").slice(0, 8);
    return [
      make("text.name", {x: 0, y: isWide ? y + 4 : y - 13}, section.slice(0, 34)),
      open.map((one, k) => make("circle.open", {cx: isWide ? 216 + 9 * k : width - 6 - 9 * k, cy: isWide ? y : y - 17, r: 3.5},
        make("title", `${one.title}: not measured yet`))),
      here.filter(({times}) => times !== null).map(({title, value, target, times, status}, k) =>
        make(`circle.${statusOf[status].tone}`, {cx: x(times), cy: y + (k % 3 - 1) * 3, r: 4.5},
          make("title", `${title}: ${value}, target ${target}, ${statusOf[status].word}`))),
    ];
  };
  return make("svg.points", {viewBox: `0 0 ${width} ${height}`, width, height},
    marks.map(([times, words]) => [
      make(`line.${times === 1 ? "zero" : "grid"}`, {x1: x(times), x2: x(times), y1: top - 6, y2: height}),
      make("text", {x: x(times), y: 12, "text-anchor": "middle"}, isWide ? words : words.replace(/(\d+) times/, "$1×")),
    ]), sections.map(points));
}

function detailsOf(one) {
  const isMet = one.status === "met", commands = [...(one.advice ?? "").matchAll(/`([^`]+)`/g)].slice(0, 1).map(([, command]) => make("code", wordsOf(command)));
  return [!isMet && one.cases && make("span.reason", one.cases), reasonOf(one), one.status === "unsure" && make("span.reason", one.interval),
    make("small", restOfNote(one)), !isMet && !one.limited_by && commands];
}

// Has a column for each platform. A must-have that names no platform, such as the rate of false alarms, spans them all.
// A cell shows its result and one sentence, and opens to show the rest.
function platformTable({list, must_haves: {platforms, rows}}) {
  const nameOf = (platform) => platform[0].toUpperCase() + platform.slice(1);
  const resultsOf = ({target, cells}) => (cells.some(Boolean) ? cells : [list[target]]);
  const result = (one, caveat) => make("details.result",
    make("summary", make(`b.${statusOf[one.status].tone}`, statusOf[one.status].word), one.summary && `: ${one.summary}`),
    make("small", one.benchmark), make("small", caveat), !one.value ? make("small", one.note) : detailsOf(one));
  const cell = (caveat) => (one, i, all) => make("td.wrap", {colspan: all.length === 1 ? platforms.length : 1},
    all.length > 1 && make("span.platform", nameOf(platforms[i])), one ? result(one, all.length > 1 && caveat) : make("span.muted", "doesn't apply"));
  const row = (one) => make("tr", make("th.name", {scope: "row"}, list[one.target].title),
    make("td", list[one.target].limit), resultsOf(one).map(cell(one.caveat)));
  const worst = (one) => Math.min(...resultsOf(one).filter(Boolean).map(urgencyOf));
  return make("div.scroll", {tabindex: 0, role: "region", "aria-label": "Must-haves"}, make("table.stacked.statuses.by-platform",
    make("thead", make("tr", ["Must-have", "Limit", ...platforms.map(nameOf)].map((title) => make("th", {scope: "col"}, title)))),
    make("tbody", [...rows].sort((a, b) => worst(a) - worst(b)).map(row))));
}

function statusTable(label, rows) {
  const row = (one) => {
    const {word, tone} = statusOf[one.status], isMet = one.status === "met";
    return make("tr", make("th.name", {scope: "row"}, make("span", one.title), !isMet && make("small", one.benchmark)), make("td", make(`b.${tone}`, word)),
      make("td.number", {title: one.interval}, one.value), make("td", `target ${one.target}`),
      make("td.wrap", detailsOf(one)));
  };
  return make("div.scroll", {tabindex: 0, role: "region", "aria-label": label}, make("table.stacked.statuses", make("tbody", rows.map(row))));
}

function targetTable(list) {
  const sorted = [...list].sort((a, b) => statusOf[a.status].order - statusOf[b.status].order || a.tier - b.tier);
  return table([["Target", "name"], ["Status", "text"], ["Value", "number"], ["Target", "text"], ["What to do", "wrap"]], sorted.map((one) => {
    const {word, order, tone} = statusOf[one.status];
    return [[[make("b", one.title), reasonOf(one), make("small", one.benchmark || one.section)], one.title], [word, order, tone], [one.value, one.times ?? undefined],
      one.target, make("span", prose(one.advice || restOfNote(one)), one.advice && restOfNote(one) && make("small", restOfNote(one)))];
  }), {label: "All targets"});
}

export function score() {
  const {scores = [], earlier = []} = facts.targets || {};
  if (!scores.length) return undefined;
  const values = earlier.map(([, score]) => parseFloat(score));
  const says = `Score: ${earlier.map(([day, score]) => `${score} on ${day}`).join(", ")}`;
  const places = values.map((_, i) => i), shown = (width) => places.filter((i) => i % Math.ceil(110 * values.length / width) === 0);
  const draw = (width, zoom) => plot(width, 150, zoom, {
    padding: [12, 20, 0, 0], scales: {x: {time: false}, y: {range: [0, 100]}}, series: [{stroke: colour("ink"), points: {show: true, fill: colour("ink")}}],
    axes: [{splits: () => shown(width), values: (chart, at) => at.map((i) => earlier[i][0].replace(/ \d{4}$/, ""))}, {}], hooks: {},
  }, [places, values]);
  return make("section.card", {id: "score"}, make("h2", "Score"),
    values.length > 1 && figure({address: "score", title: "Score", says, legend: "Score of each earlier run", height: 150}, draw),
    table([["Part", "name"], ["Score", "number"], ["Grade", "text"], ["Weight", "number"]], scores, {label: "Score"}));
}
