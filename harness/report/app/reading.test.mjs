// Tests in Chromium what a team does with a report: share what it shows by a link or a picture, search and sort it, and check its counts.
import assert from "node:assert/strict";
import {readFileSync} from "node:fs";

import {navigate, open, test, write} from "./fixture/browser.mjs";
import {gate, hash, history, plan, run} from "./fixture/facts.mjs";
import {layoutFaults} from "./fixture/layout.mjs";

function show(t, facts, address = "", options = {}) {
  const name = t.name.replace(/\W+/g, "-").slice(0, 60);
  write(name, facts);
  return open(t, name + address, options);
}

// A backfill of 30 commits, whose first benchmark has ratios, carried points, and the times as they were measured.
function backfill(options) {
  const facts = {...history(options), is_backfill: true};
  for (const one of facts.benchmarks) {
    Object.assign(one, {primary: true, metric: "time", scaled_to: "AMD EPYC", changes: one.changes.map((change) => ({...change, counts: true}))});
  }
  facts.benchmarks[0].lines[0].carried = [1, 2];
  facts.benchmarks[0].absolute = [{machine: "AMD EPYC", from: 0, values: [7000, ...Array(28).fill(0), 408]}];
  return facts;
}

const chartOf = (page) => page.locator(".chart:visible").first();
const rangeOf = (page) => chartOf(page).evaluate(({chart}) => [chart.scales.x.min, chart.scales.x.max]);
const labelsOf = (page) => chartOf(page).locator("canvas").evaluate((canvas) => canvas.labels.map(({words}) => words));
const button = (page, name) => page.getByRole("button", {name, exact: true}).first();
const found = (page) => page.locator(".search [role=status]").textContent();

// Returns the places on the screen that lie just inside these two points.
async function placesOf(page, from, to) {
  await chartOf(page).scrollIntoViewIfNeeded();
  return chartOf(page).evaluate(({chart}, ends) => ends.map((at) =>
    ({x: chart.over.getBoundingClientRect().x + chart.valToPos(at, "x"), y: chart.over.getBoundingClientRect().y + 40})), [from + 0.3, to - 0.3]);
}

// The view may change a task after the browser has gone back.
async function goBack(page, shown) {
  await page.goBack();
  await page.locator(shown).waitFor();
}

async function download(page, name) {
  const [file] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", {name}).first().click()]);
  return file;
}

test("a zoom and the measured times survive a link, a reload, a new width and Back", async (t) => {
  const page = await show(t, backfill(), "#b-0"), [from, to] = await placesOf(page, 4, 12);
  await page.mouse.move(from.x, from.y);
  await page.mouse.down();
  await page.mouse.move(to.x, to.y);
  await page.mouse.up();
  await button(page, "Show the measured times").click();
  await page.evaluate(() => { navigator.clipboard.writeText = async (text) => { window.copied = text; }; });
  await page.getByRole("link", {name: /^Link to this chart/}).click();
  assert.equal(await page.evaluate(() => window.copied), page.url());
  assert.ok(page.url().endsWith(`?zoom.b-0=${hash(4)}..${hash(12)}&view.b-0=times#b-0`), page.url());
  await page.reload();
  assert.deepEqual(await rangeOf(page), [4, 12]);
  assert.match(await page.locator(".detail").innerText(), /Times as they were measured/);
  await page.setViewportSize({width: 700, height: 900});
  await page.waitForFunction(() => document.querySelector(".detail .chart").chart.width < 700);
  assert.deepEqual(await rangeOf(page), [4, 12]);
  await navigate(page, () => page.locator("a.back").click());
  await button(page, "Reset zoom").click();
  assert.deepEqual(await rangeOf(page), [0, 29]);
  await goBack(page, ".detail .chart");
  assert.deepEqual(await rangeOf(page), [4, 12]);
});

test("a finger zooms, + stays at the chosen point, and Escape resets", async (t) => {
  const page = await show(t, history(), "#b-0", {width: 390}), [from, to] = await placesOf(page, 10, 26), cdp = await page.context().newCDPSession(page);
  for (const [type, touchPoints] of [["touchStart", [from]], ["touchMove", [to]], ["touchEnd", []]]) await cdp.send("Input.dispatchTouchEvent", {type, touchPoints});
  await button(page, "Reset zoom").waitFor();
  assert.deepEqual(await rangeOf(page), [10, 26]);
  await page.locator(".detail .plot").focus();
  for (const key of ["ArrowLeft", "ArrowLeft", "ArrowLeft", "+", "+", "+"]) await page.keyboard.press(key);
  assert.deepEqual(await rangeOf(page), [22, 25]);
  assert.match(await page.locator(".detail figcaption").innerText(), /Change number 24/);
  await page.keyboard.press("Escape");
  assert.deepEqual(await rangeOf(page), [0, 29]);
});

test("the measured times have their own newest value and their carried points", async (t) => {
  const page = await show(t, backfill(), "?view.b-0=times#b-0");
  assert.ok((await labelsOf(page)).includes("7.408 µs"));
  assert.match(await page.locator(".detail figcaption").innerText(), /○ same code as at an earlier point/);
});

test("a saved picture has its platform, its legend and the visible range", async (t) => {
  const page = await show(t, backfill(), `?zoom.b-0=${hash(4)}..${hash(12)}#b-0`);
  const saved = async () => {
    await page.evaluate(() => {
      const pen = window.CanvasRenderingContext2D.prototype, {drawImage} = pen;
      window.painted = [];
      pen.drawImage = function (source, ...place) {
        const text = source.src && decodeURIComponent(source.src).split("</style>")[1].replace(/<[^>]*>/g, "");
        window.painted.push(text ?? source.labels.map(({words}) => words));
        drawImage.call(this, source, ...place);
      };
    });
    return [(await download(page, /^Save picture/)).suggestedFilename(), ...await page.evaluate(() => window.painted)];
  };
  const [name, text, labels] = await saved(), short = (i) => hash(i).slice(0, 7);
  assert.equal(name, "BM_0-native-avx2.png");
  assert.match(text, new RegExp(`^BM_0, native/avx2From ${short(4)} .* to ${short(12)} .*○ same code.*scaled to AMD EPYC`));
  assert.ok(labels.includes(short(12)) && !labels.includes(short(29)), labels.join());
  write("pictures", {...plan(), charts: [{...plan().charts[2], note: "In a ring"}]});
  await page.goto(new URL("pictures.html", page.url()).href);
  assert.match((await saved())[1], /^Swarm: ThroughputIn a ring.*1 worker, native\/avx2.*1 worker, node\/simd/s);
});

test("saved numbers need no decoding", async (t) => {
  const facts = history();
  facts.benchmarks[1].lines[0].values = [5000, 250, ...Array(28).fill(0)];
  const file = await download(await show(t, facts), "Save its numbers as JSON"), {unit, points} = JSON.parse(readFileSync(await file.path(), "utf8")).benchmarks[1];
  assert.deepEqual([unit, points[1].value, points[1].commit, points[1].time.slice(0, 10)], ["µs", 5.25, hash(1), "2026-11-02"]);
});

test("columns sort by value, whatever the unit or the sign, and a reload keeps the order", async (t) => {
  const facts = history({name: (i) => ["-9 gzip", "b", "c", "d"][i]});
  [["308.0 µs", "+90.0 %"], ["920.0 ns", "-40.0 %"], ["1.200 ms", "150x slower"], ["2.000 s", "120x faster"]]
    .forEach(([value, change], i) => Object.assign(facts.benchmarks[i], {value, change}));
  const page = await show(t, facts), table = page.locator("#benchmarks"), names = () => table.locator("tbody th").allInnerTexts();
  await button(table, "Newest").click();
  assert.deepEqual(await names(), ["b", "-9 gzip", "c", "d"]);
  await button(table, "Change").click();
  await page.reload();
  assert.deepEqual(await names(), ["d", "b", "-9 gzip", "c"]);
  assert.match(await table.innerText(), /−40\.0\u00a0%/);
});

test("each benchmark that became faster is listed once as changed", async (t) => {
  const facts = backfill();
  for (const [i, counts] of [[1, true], [2, false]]) {
    Object.assign(facts.benchmarks[i], {tone: "better", change: "-6.0 %", changes: [{...facts.benchmarks[0].changes[0], tone: "better", text: "-6.0 %", counts}]});
  }
  const page = await show(t, facts);
  assert.deepEqual(await page.locator("#timeline .name .name").allTextContents(), ["BM_0", "BM_1", "BM_2"]);
  assert.deepEqual(await page.locator("#steady .name").allTextContents(), ["BM_3"]);
});

test("a search shows its matches and nothing else, in each view of a history", async (t) => {
  const facts = backfill({commits: 60, count: 12}), rows = "tbody tr:visible";
  facts.faster = [40, 41, 42, 43].map((at) => ({...facts.slower[0], title: `Speed-up ${at}`, commit: hash(at), entries: [{...facts.slower[0].entries[0], benchmark: 3}]}));
  const page = await show(t, facts, `?find=${hash(2)}${"0f".repeat(15)}`), field = page.locator("#find");
  assert.match((await page.locator(rows).allInnerTexts()).join("|"), /^[^|]*Change number 2"[^|]*$/);
  assert.deepEqual([await found(page), await page.locator(":is(.card, figure):visible").count()], ["1 found", 0]);
  await field.fill("speed-up 42");
  assert.match(await page.locator(".card:visible").innerText(), /Speed-up 42/);
  await field.fill("BM_11");
  await navigate(page, () => page.locator("#benchmarks").getByRole("link").click());
  assert.equal(await found(page), "");
  await field.fill("BM_7");
  await page.locator("#benchmarks").waitFor();
  assert.deepEqual([await page.locator(`${rows} th`).allInnerTexts(), await page.locator("#find:focus").count()], [["BM_7"], 1]);
  await goBack(page, ".detail h2 >> nth=0");
  assert.equal(await field.inputValue(), "BM_11");
  await navigate(page, () => page.evaluate(() => { location.hash = "compare=@0..@20"; }));
  assert.deepEqual([await page.locator(`${rows} th`).allInnerTexts(), await found(page)], [["BM_11"], "1 found"]);
});

test("a gate is found by its commit and its author, and a plan by its targets and charts", async (t) => {
  const facts = {...gate({count: 9}), kicker: ['feature: "Check each item" by Ana against main']};
  facts.sides.after.commit = hash(1);
  const page = await show(t, facts, "?find=ana");
  assert.equal(await page.locator("tbody tr:has(a.name):visible").count(), 9);
  await page.locator("#find").fill(`${hash(1)} BM_4`);
  assert.deepEqual(await page.locator("tbody th:visible").allInnerTexts(), ["BM_4"]);
  const planned = await show(t, plan());
  await planned.keyboard.press("/");
  await planned.keyboard.type("eigen");
  assert.deepEqual(await planned.locator("main :is(h2, h3):visible").allInnerTexts(), ["Kernels", "Eigen"]);
});

test("targets add up, and the largest gap that can be closed is first, with its cause", async (t) => {
  const facts = plan(), {list, groups} = facts.targets;
  for (const [i, times] of [[4, 0.9], [8, 0.5]]) Object.assign(list[i], {tier: 1, times, cause: `cause ${i}`});
  list.push({...list[4], repeats: true});
  assert.deepEqual(groups.map(({targets}) => targets), [[4, 8], [0]]);
  facts.targets.must_haves = {platforms: ["native", "node"], rows: [0, 3, 4, 6, 8, 9].map((target) => ({target, caveat: "", cells: [null, list[target]]}))};
  const page = await show(t, facts);
  assert.equal(await page.locator("#must-haves h2 small").innerText(), "6 in all: 3 missed, 1 unsure, 1 met, 1 not measured yet");
  assert.deepEqual(await page.locator("#must-haves .reason:visible").allInnerTexts(), ["cause 8", "cause 4", "limited by memory: as fast as copying"]);
  await page.getByText("12 targets: 3 missed, 3 unsure, 3 met, 3 not measured yet").click();
  assert.equal(await page.locator("#every-target tbody tr").count(), 12);
});

test("slowdowns come before targets, and a slowdown's card closes", async (t) => {
  const {targets, answers, charts} = plan(), facts = {...history({count: 40}), targets, answers, charts};
  facts.headline.push([`. ${targets.text}`, ""]);
  const page = await show(t, facts, "", {width: 390, height: 800});
  const card = page.locator("article.card").first(), {y} = await card.boundingBox();
  assert.ok(y < 400, `${y}`);
  assert.deepEqual(await page.locator("h1 a").evaluateAll((links) => links.map((link) => [link.text, document.querySelector(link.hash).id])),
    [["4 of 40 benchmarks are slower", "first-slowdown"], [". 3 of 9 targets are met", "must-haves"]]);
  await card.locator(".toggle").click();
  assert.equal(await card.locator(".two").isVisible(), false);
  await page.reload();
  assert.equal(await card.locator(".toggle").getAttribute("aria-expanded"), "false");
});

test("the chooser of commits works with the keyboard, and in either order", async (t) => {
  const page = await show(t, history(), "?open.commits=yes"), title = () => page.locator(".detail h2").innerText();
  await navigate(page, () => button(page, "Compare").click());
  await page.locator(".detail").getByLabel("older").focus();
  for (const at of [1, 2]) {
    await navigate(page, () => page.keyboard.press("ArrowUp"));
    assert.ok(page.url().endsWith(`#compare=${hash(at)}..${hash(29)}`), page.url());
  }
  assert.equal(await title(), "1 slower, 3 unchanged");
  await navigate(page, () => page.evaluate(() => { location.hash = "compare=@29..@2"; }));
  assert.equal(await title(), "1 slower, 3 unchanged");
  assert.match(await page.locator(".detail .notice").innerText(), /from \w+ "Change number 2" to \w+ "Change number 29"/);
});

test("after a link to a chart, Back returns to the row", async (t) => {
  const page = await show(t, {...run(), charts: plan().charts}, "#chart-1", {height: 400}), link = page.locator("#values").getByRole("link", {name: "b"});
  await link.focus();
  await navigate(page, () => page.keyboard.press("Enter"));
  await page.locator(".detail canvas").waitFor();
  assert.deepEqual(await chartOf(page).evaluate(({chart}) => chart.axes[0]._splits), [1, 2, 3], "processes are counted in whole numbers");
  await goBack(page, "#values a:focus");
  const chart = await page.locator("#chart-1").boundingBox();
  assert.ok(chart.y + chart.height < 0, "the chart is out of sight");
});

test("a gate shows its suspects, explains a row below the tolerance, and its flame graph has an address", async (t) => {
  const facts = gate(), box = (name, share, kind, inner = []) => ({name, share, kind, inner, change: ""});
  const calls = box("all", 1, "runtime", [box("Lexer::next", 0.6, "own", [box("lexer.cpp:8", 0.4, "slower"), box("memcpy", 0.2, "library")]), box("Lexer::next_line", 0.4, "own")]);
  facts.results[0].cause = {text: "most of it", commit: "", lines: [[7, "int next() {", false], [8, "  check();", true]], calls: {...calls, has_opposites: true}};
  Object.assign(facts.results[1], {word: "slower", middle: 4.9, cause: {text: "suspect: a.c:3", commit: "", lines: [], suspects: [["a.c:3", "sort(<all>);"]]}});
  const page = await show(t, facts, "", {width: 390}), boxes = () => page.locator(".box:visible").allTextContents();
  assert.equal(await page.locator("pre.suspects").innerText(), "suspect: a.c:3  sort(<all>);\n");
  assert.match(await page.locator("main").innerText(), /A slowdown can be just below the tolerance/);
  await page.getByText("Flame graph").click();
  await page.getByLabel("Find a function").first().fill("int app::Lexer<std::pair<int, char>>::next(bool) const");
  await page.locator(".box.slower").first().click();
  await page.reload();
  assert.deepEqual(await page.locator(".found > .box").allTextContents(), ["Lexer::next"]);
  assert.deepEqual((await boxes()).slice(0, 4), ["all", "Lexer::next", "lexer.cpp:8", "all +2 µs"]);
  assert.match(await page.locator(".cause").first().innerText(), /8 +check\(\);.*a box can have more than its caller/s);
  await button(page, "Reset zoom").click();
  assert.deepEqual((await boxes()).slice(2, 5), ["lexer.cpp:8", "memcpy", "Lexer::next_line"]);
});

test("lines of one platform don't borrow another's colour or hide each other, and no label is cut off", async (t) => {
  const facts = plan(), throughput = facts.charts[2], [line] = throughput.lines;
  const scaled = (name, factor) => ({...line, name, points: line.points.map((point) => ({...point, value: factor * point.value}))});
  facts.charts.push({...throughput, id: "chart-5", lines: [scaled("star", 1), scaled("ring", 1.001), scaled("mesh", 0.7), scaled("tree", 0.4)]});
  for (const target of facts.targets.list) target.times &&= Math.min(target.times, 10);
  const page = await show(t, facts, "", {height: 4000});
  assert.deepEqual(await page.evaluate(layoutFaults), []);
  const strokes = async (id) => {
    await page.locator(`${id} .plot svg`).waitFor();
    return page.locator(`${id} .plot path`).evaluateAll((all) => all.map((one) => getComputedStyle(one).stroke));
  };
  const [, ...ofOthers] = await strokes("#chart-3"), own = await strokes("#chart-5");
  assert.equal(new Set([...ofOthers, ...own]).size, 5);
  assert.match(await page.locator("#chart-5 figcaption").innerText(), /^star = ring/);
});

test("a family has one row, and a search finds its other members", async (t) => {
  const facts = gate({count: 12}), slower = facts.results.find(({word}) => word === "slower");
  const member = (size) => ({...slower, id: `scan-${size}`, name: `scan/${size}`, cause: null, is_folded: size !== 64});
  facts.results = [{...member(64), group: {others: " and 2 more", range: "scan/* ranges from +9 % to +30 %"}}, member(16), member(32),
    ...facts.results.filter(({word}) => word === "same")];
  const page = await show(t, facts), rows = () => page.locator("tbody tr:visible", {hasText: "scan/"}).locator("th").allInnerTexts();
  assert.match((await rows()).join("|"), /^scan\/64\s+and 2 more\s+scan\/\* ranges from \+9 % to \+30 %[^|]*$/);
  await page.locator("#find").fill("scan/32");
  assert.match((await rows()).join("|"), /^scan\/32[^|]*$/);
});
