// @ts-nocheck: most of this file runs in the browser.
// Reads reports in Chromium for view_readers.py. It first prints why there's no browser, or false. Then it answers each line of its
// input, {address, hashes}, with a line of JSON. It only reads elements and charts, because the page's facts could be right and be drawn wrong.
import {createInterface} from "node:readline";
import {chromium} from "playwright-core";

import {browserArguments, findBrowser, whyNoBrowser} from "../bench/node/browser_path.mjs";
import {recordCanvasLabels} from "../report/app/fixture/layout.mjs";

// This runs in the browser. It visits the overview, the page of each benchmark, and then the `hashes`.
async function readViews(hashes) {
  const {document, location} = window, all = (parent, selector) => [...parent.querySelectorAll(selector)];
  const plain = (text = "") => text.replaceAll("\u00a0", " ").replaceAll("−", "-").trim(), textOf = (node) => plain(node?.textContent);
  const texts = (parent, selector) => all(parent, selector).map(textOf);
  const cell = (node) => {
    const main = node.cloneNode(true);
    for (const part of all(main, "small, svg")) part.remove();
    return {text: textOf(main), about: textOf(node.querySelector("span > small")), small: texts(node, ":not(span) > small"),
      link: node.querySelector("a.name")?.hash, pairs: texts(node, "svg.strip circle > title")};
  };
  const read = async (view) => {
    for (const part of all(view, "details.part")) {
      part.open = true;
      part.fill();
    }
    // Printing opens each card, and draws the charts that aren't in sight.
    window.dispatchEvent(new window.Event("beforeprint"));
    await new Promise((done) => { setTimeout(done); });  // uPlot draws after the current task.
    const tablesIn = (parent) => all(parent, "div.scroll").map((table) =>
      ({label: table.ariaLabel, rows: all(table, "tbody > tr").map((row) => [...row.children].map(cell))}));
    return {
      titles: texts(view, "h2"), paragraphs: texts(view, "p"), items: texts(view, ":not(.overview) > li"), tables: tablesIn(view),
      commands: all(view, ".next > p:not(.head)").map((step) => [textOf(step.firstChild), textOf(step.querySelector("code"))]),
      causes: all(view, ".cause").map((cause) => ({title: textOf(cause.querySelector("h2")), paragraphs: texts(cause, ":scope > p")})),
      cards: all(view, "article.card").map((card) => ({name: textOf(card.querySelector("h2 .name")), title: textOf(card.querySelector("h2")),
        paragraphs: texts(card, "header > p"), tables: tablesIn(card)})),
      steady: texts(view, "#steady .name"),
      charts: all(view, ".plot").map((plot) => ({description: plain(plot.ariaLabel),
        labels: (plot.querySelector("canvas")?.labels ?? []).map(({words}) => plain(words)), lines: plot.firstElementChild?.chart?.data})),
    };
  };
  const [overview, detail] = document.getElementById("content").children;
  const views = {headline: textOf(document.querySelector("h1")), grounds: texts(document, "body > header .grounds").join(" "), overview: await read(overview)};
  views.details = {};
  for (const hash of new Set([...all(overview, "a.name").map((link) => link.hash), ...hashes])) {
    await new Promise((done) => {
      window.addEventListener("hashchange", done, {once: true});
      location.hash = hash;
    });
    views.details[hash] = await read(detail);
  }
  return views;
}

console.log(JSON.stringify(whyNoBrowser()));
if (whyNoBrowser()) process.exit();
const browser = await chromium.launch({executablePath: findBrowser(), args: [...browserArguments, "--disable-gpu"]});
const page = await (await browser.newContext({offline: true})).newPage(), errors = [];
page.setDefaultTimeout(300_000);  // A busy machine mustn't fail the test.
page.on("pageerror", (error) => errors.push(String(error)));
await page.addInitScript(recordCanvasLabels);
for await (const line of createInterface({input: process.stdin})) {
  const {address, hashes} = JSON.parse(line);
  await page.goto(address);
  console.log(JSON.stringify({...await page.evaluate(readViews, hashes), errors: errors.splice(0)}));
}
await browser.close();
