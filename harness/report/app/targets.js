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

// Within a status, the targets that can be improved come first, as their group does, and among those the one that's farthest away.
function byUrgency(a, b) {
  const {list, groups = []} = facts.targets, groupOf = (one) => groups.findIndex(({targets}) => targets.includes(list.indexOf(one)));
  return urgencyOf(a) - urgencyOf(b) || groupOf(a) - groupOf(b) || (a.status === "missed" ? (a.times ?? 0) - (b.times ?? 0) : 0);
}

// A target that repeats another one is in no count, and so in no table.
const distinctTargets = () => (facts.targets?.list || []).filter(({repeats}) => !repeats);
const tallyOf = (some) => Object.entries(statusOf).map(([status, {word}]) => [some.filter((one) => one.status === status).length, word])
  .filter(([count]) => count).map((both) => both.join(" ")).join(", ");

export function mustHaves() {
  const rows = distinctTargets().filter(({tier}) => tier === 1).sort(byUrgency);
  return rows.length > 0 && make("section.card", {id: "must-haves"}, make("h2", "Must-haves", make("small", `${rows.length} in all: ${tallyOf(rows)}`)),
    facts.targets.must_haves ? platformTable(facts.targets) : statusTable("Must-haves", rows));
}

// Only the first group is open, because it has the work that's left.
export function otherMisses() {
  const {list, groups = []} = facts.targets || {};
  const shown = groups.map(({name, targets}) => ({name, rows: targets.map((i) => list[i]).filter(({tier}) => tier > 1).sort(byUrgency)})).filter(({rows}) => rows.length > 0);
  return shown.length > 0 && make("section.card", {id: "misses"}, make("h2", "Other targets that aren't met"), shown.map(({name, rows}, i) =>
    part(`misses-${i}`, name[0].toUpperCase() + name.slice(1), counted(rows.length, "target"), () => statusTable(name, rows), i === 0)));
}

// The note may begin with the cause of a miss, so restOfNote() strips it.
const reasonOf = (one) => one.cause && make("span.reason", one.cause);
const restOfNote = ({note, limited_by: limit = ""}) => limit && note.startsWith(limit) ? note.slice(limit.length).replace(/^; /, "") : note;

export function eachTarget() {
  const list = distinctTargets(), {text, rest} = facts.targets || {}, title = `${text}${rest}`;
  const legend = make("span", "Each point is a target: ", make("span.better", "● met"), ", ", make("span.worse", "● missed"),
    list.some(({status}) => status === "unsure") && ", ● unsure", ", ○ not measured yet");
  return list.length > 0 && make("section.card", {id: "targets"}, make("h2", "Each target"),
    figure({address: "targets", title, says: `${title}; the table below lists them`, legend, height: 300}, (width) => pointsOf(list, width)),
    part("every-target", "All targets as a table", `${counted(list.length, "target")}: ${tallyOf(list)}`, () => targetTable(list), false));
}

// Draws a row for each section of the plan, on a logarithmic scale. On narrow pages, the section's name is above its points.
function pointsOf(list, width) {
  const drawn = list.filter(({status, times}) => times !== null || status === "unmeasured");
  const sections = [...new Set(drawn.map(({section}) => section))], known = list.map(({times}) => times).filter((times) => times > 0);
  const isWide = width > 640, row = isWide ? 22 : 38, top = 26, begin = isWide ? 298 : 34, height = top + row * sections.length + 4;
  const least = Math.max(0.01, Math.min(0.1, ...known)), most = Math.min(10000, Math.max(10, ...known));
  const x = (times) => begin + (width - begin - 34) * Math.log(Math.min(most, Math.max(least, times)) / least) / Math.log(most / least);
  const labelOf = (words) => (isWide ? words : words.replace(/(\d+) times/, "$1×")), letter = 6.6;
  const inside = (at, label) => Math.max(letter * label.length / 2, Math.min(width - letter * label.length / 2, at));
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
      make("text", {x: inside(x(times), labelOf(words)), y: 12, "text-anchor": "middle"}, labelOf(words)),
    ]), sections.map(points));
}

function detailsOf(one) {
  const isMet = one.status === "met", commands = [...(one.advice ?? "").matchAll(/`([^`]+)`/g)].slice(0, 1).map(([, command]) => make("code", wordsOf(command)));
  return [!isMet && one.cases && make("span.reason", one.cases), one.status === "unsure" && make("span.reason", one.interval),
    make("small", restOfNote(one)), !isMet && !one.limited_by && commands];
}

// Has a column for each platform. A must-have that names no platform, such as the rate of false alarms, spans them all.
// A cell shows its result and the cause of a miss, and opens to show the rest.
function platformTable({list, must_haves: {platforms, rows}}) {
  const nameOf = (platform) => platform[0].toUpperCase() + platform.slice(1);
  const resultsOf = ({target, cells}) => (cells.some(Boolean) ? cells : [list[target]]);
  const result = (one, caveat) => make("div", make("details.result",
    make("summary", make(`b.${statusOf[one.status].tone}`, statusOf[one.status].word), one.summary && `: ${one.summary}`),
    make("small", one.benchmark), make("small", caveat), !one.value ? make("small", one.note) : detailsOf(one)), reasonOf(one));
  const cell = (caveat) => (one, i, all) => make("td.wrap", {colspan: all.length === 1 ? platforms.length : 1},
    all.length > 1 && make("span.platform", nameOf(platforms[i])), one ? result(one, all.length > 1 && caveat) : make("span.muted", "doesn't apply"));
  const row = (one) => make("tr", make("th.name", {scope: "row"}, list[one.target].title),
    make("td", list[one.target].limit), resultsOf(one).map(cell(one.caveat)));
  return make("div.scroll", {tabindex: 0, role: "region", "aria-label": "Must-haves"}, make("table.stacked.statuses.by-platform",
    make("thead", make("tr", ["Must-have", "Limit", ...platforms.map(nameOf)].map((title) => make("th", {scope: "col"}, title)))),
    make("tbody", rows.toSorted((a, b) => byUrgency(list[a.target], list[b.target])).map(row))));
}

function statusTable(label, rows) {
  const row = (one) => {
    const {word, tone} = statusOf[one.status], isMet = one.status === "met";
    return make("tr", make("th.name", {scope: "row"}, make("span", one.title), !isMet && make("small", one.benchmark)), make("td", make(`b.${tone}`, word)),
      make("td.number", {title: one.interval}, one.value), make("td", `target ${one.target}`),
      make("td.wrap", reasonOf(one), detailsOf(one)));
  };
  return make("div.scroll", {tabindex: 0, role: "region", "aria-label": label}, make("table.stacked.statuses", make("tbody", rows.map(row))));
}

function targetTable(list) {
  const sorted = list.toSorted((a, b) => statusOf[a.status].order - statusOf[b.status].order || a.tier - b.tier || byUrgency(a, b));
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
  const draw = (width, density) => plot(width, 150, density, {
    padding: [12, 20, 0, 0], scales: {x: {time: false}, y: {range: [0, 100]}}, series: [{stroke: colour("ink"), points: {show: true, fill: colour("ink")}}],
    axes: [{splits: () => shown(width), values: (chart, at) => at.map((i) => earlier[i][0].replace(/ \d{4}$/, ""))}, {}], hooks: {},
  }, [places, values]);
  return make("section.card", {id: "score"}, make("h2", "Score"),
    values.length > 1 && figure({address: "score", title: "Score", says, legend: "Score of each earlier run", height: 150}, draw),
    table([["Part", "name"], ["Score", "number"], ["Grade", "text"], ["Weight", "number"]], scores, {label: "Score"}));
}
