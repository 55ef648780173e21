// Shows the slowdowns, grouped by the commit that caused them. The largest slowdown gets a chart and next steps, and the others are listed below it.
// If there are many commits, only the first is expanded, and the others form a list with sparklines.
import {onOpenChoice} from "./address.js";
import {commitOf, hashOf, listed, make, nameOf, signs, steps} from "./elements.js";
import {benchmarks, facts, runs} from "./facts.js";
import {causeOf} from "./flame.js";
import {historyView} from "./history.js";
import {quantityIn, typeset} from "./numbers.js";
import {drawnLater} from "./spark.js";
import {table} from "./table.js";

// The colour comes from the block, because one benchmark may be slower on one machine and faster on another.
/** @type {Record<string, string>} */
const ways = {slower: "worse", accepted: "worse", faster: "better", changed: ""};

/**
 * @typedef {{benchmark: number, text: string, change: string, was: string, before: string, after: string, cause?: object, steps: string[][]}} Entry
 * @typedef {{title: string, commit: string, url: string, range: string[], author: string, day: string, age: string, owner: string,
 *   edited: string, acceptance: string, entries: Entry[]}} Block
 */

/** @param {string} id a key of `ways` */
export function blocks(id, open = true) {
  /** @type {Block[]} */
  const list = facts[id] || [];
  const tone = ways[id];
  return list.map((block, i) => {
    const [first, ...others] = block.entries, benchmark = benchmarks[first.benchmark];
    const [from, to] = block.range, range = from && make("a", {href: `#compare=${from}..${to}`}, `${hashOf(from)}..${hashOf(to)}`);
    const by = [block.author, block.day, block.owner && `owner: ${block.owner}`].filter(Boolean).join(", ");
    const toggle = make("button.toggle", {type: "button", "aria-label": `Chart of ${benchmark.name.slice(0, 200)}`});
    const context = [block.commit, ...block.commit ? [] : block.range, block.title, by].join(" ");
    const card = make("article.card", {id: i === 0 && id === "slower" && "first-slowdown", "data-find": `${benchmark.name} ${benchmark.about} ${context}`, "data-context": context},
      make("header", {click: (/** @type {{target: Element}} */ {target}) => { if (!target.closest("a")) setOpen(card.matches(".closed")); }},
        make("h2", toggle, make(`span.${tone}`, signs[tone]), listed(benchmark),
          make(`span.${tone}`, ` ${typeset(first.text)}`), others.length > 0 && make("span.muted", ` and ${others.length} more`)),
        make("p", block.commit ? ["since ", make("b", commitOf({...block, subject: block.title}, 160))] : make("b", nameOf(block.title, 160)),
          by && `, ${by}`, !block.commit && [" (", range || block.age, ")"], block.edited && `; ${block.edited}`),
        block.acceptance && make("p", block.acceptance),
        drawnLater(benchmark)));
    card.fill = () => {
      card.fill = () => {};
      // A slowdown that a gate found on a branch doesn't appear in any run, so the chart wouldn't show it.
      const isRun = !to || runs.some((/** @type {{commit: string}} */ {commit}) => commit === to);
      card.append(make("div.two", isRun ? historyView(benchmark) : make("p.muted", "A gate found this. The history has no run of the commit."), steps(first.steps)));
      if (first.cause) card.append(causeOf(first.cause, benchmark.id));
      if (!others.length) return;
      const columns = [["Also", "name"], ["History", "drawn"], ["Change", "number"], ["Before → after", "number"]];
      card.append(table(columns, others.map((entry) => rowOf(entry, tone)), {label: `Also changed by ${block.title.slice(0, 80)}`, kind: "stacked"}));
    };
    card.show = (/** @type {boolean} */ shown) => {
      if (shown) card.fill();
      card.classList.toggle("closed", !shown);
      toggle.setAttribute("aria-expanded", shown);
    };
    const setOpen = onOpenChoice(`${id}-${i + 1}`, card, open && i === 0 || list.length <= 3, card.show);
    return card;
  });
}

/** @param {Entry} entry @param {string} tone */
function rowOf({benchmark: at, change, was, before, after}, tone) {
  const benchmark = benchmarks[at];
  return [listed(benchmark), drawnLater(benchmark), changeOf(tone, change, was && `was ${typeset(was)}`), `${before} → ${after}`];
}

/** @param {string} tone @param {string} change @param {string} note */
export const changeOf = (tone, change, note) => [make("b", signs[tone], typeset(change), note && make("small", note)), quantityIn(change) ?? 0, tone];
