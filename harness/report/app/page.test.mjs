// Tests the report in Chromium as a reader uses it, with synthetic facts: nothing is fetched, no untrusted text is executed, and the
// key information is on the first screen. `PAGES=folder node --test page.test.mjs` keeps the pages.
import assert from "node:assert/strict";
import {readFileSync} from "node:fs";
import {before} from "node:test";

import {navigate, open, test, write} from "./fixture/browser.mjs";
import {gate, hash, history, plan, run, script_injection} from "./fixture/facts.mjs";
import {layoutFaults} from "./fixture/layout.mjs";

const axe = readFileSync(new URL("../../../node_modules/axe-core/axe.min.js", import.meta.url), "utf8");
const prefixed = (i) => i ? `company/product/module/benchmarks/of/the/parser/case-${i}` : `${"x".repeat(9997)}end`;
before(() => {
  write("history", history());
  write("gate", gate());
  const nine = gate({count: 9});
  nine.results[8].pairs = [];  // instruction counts have no pairs
  write("nine", nine);
  write("counts", {...gate(), results: gate().results.map((one) => ({...one, pairs: []}))});
  const cause = {text: "most of the extra time is in checksum, sum.cpp:8", commit: "came with 4f2a1c9e01", url: "", allocations: "12 → 1,036",
    lines: [[7, "int checksum() {", false], [8, `  ${script_injection}`, true], [9, "}", false]], calls: gate().profiles[0].calls};
  const explained = gate(), anchored = history();
  explained.results[0].cause = anchored.slower[0].entries[0].cause = cause;
  write("cause", explained);
  Object.assign(anchored.benchmarks[0], {scaled_to: "AMD EPYC", absolute: history().benchmarks[1].lines, marks: [[9, "the benchmark was edited"]]});
  anchored.benchmarks[0].lines[0].spread = Array(60).fill(900);
  write("anchored", anchored);
  const realistic = (i) => `scalability/agents/pattern=mesh/task=light/BM_CountWords${i}/real_time/threads:2`;
  const failing = gate({count: 9, name: realistic}), trend = {...history({commits: 12, count: 12, name: realistic}), is_backfill: true};
  failing.results[0].cause = cause;
  failing.steps = [["If intended", `swarmperf accept ${realistic(0)} --limit 56% --reason 'WHY'`], ["Or commit this", "[[slowdown]]\n".repeat(30)]];
  write("failing", {...failing, title: `Gate failed: ${realistic(0)} is 48 % slower`});
  for (const one of trend.benchmarks) {
    Object.assign(one, {primary: true, metric: "time", platform: "native", scaled_to: "AMD EPYC"});
    one.lines[0].carried = [1, 2];
    one.changes = one.changes.flatMap((change) => [{...change, counts: true}, {...change, at: change.at + 1}]);
  }
  trend.runs.tags = {[hash(4)]: "v1.2"};
  write("trend", trend);
  write("run", run());
  write("plan", plan());
  const byPlatform = plan(), [missed, met, , lacking] = byPlatform.targets.list;
  Object.assign(missed, {summary: "1.3× at worst; 17 of 34 cases met", limit: "at least 6×"});
  Object.assign(byPlatform, {failed: "`core/dot` (node/simd)", failures: ["core/dot node/simd, round 0: killed by signal 11"]});
  byPlatform.targets.must_haves = {platforms: ["native", "node"], rows: [
    {target: 9, caveat: "", cells: [null, met]}, {target: 0, caveat: "a caveat", cells: [met, missed]}, {target: 3, caveat: "", cells: [met, lacking]},
    {target: 6, caveat: "", cells: [null, null]}]};
  write("by-platform", byPlatform);
  const unmeasured = gate({count: 20}).results.map((one) => ({...one, word: "same", sign: "=", tone: "", text: "", change: "", interval: "", before: "", after: "", pairs: [], middle: null, steps: []}));
  write("unmeasured", {...gate(), results: unmeasured, steps: [], profiles: []});
  write("big", history({commits: 1000, count: 200}));
  const again = history();  // 30 runs of one commit
  again.runs.commit.fill(hash(0));
  again.benchmarks[2].lines[0].values = [...Array(29).fill(0), 5];
  again.benchmarks[3].noise = null;
  write("again", again);
  const ratios = history();
  ratios.benchmarks.forEach((one, i) => {  // The changes are 0.02, 3, 20 and 20 %, and the last has wide intervals.
    Object.assign(one, {scaled_to: "AMD EPYC", noise: 0});
    Object.assign(one.lines[0], {values: [5000, ...Array(28).fill(0), [1, 150, 1000, 1000][i]], spread: Array(60).fill(i === 3 ? 900 : 0)});
  });
  write("ratios", ratios);
  const counts = history();
  Object.assign(counts.benchmarks[1], {unit: " pages", decimals: 0, noise: 0, limit: 1, difference: {times: 1, unit: " pages"}});
  counts.benchmarks[1].lines[0].values = [40, ...Array(28).fill(0), -20];
  Object.assign(counts.benchmarks[2], {unit: "", decimals: 4, noise: 0.5, limit: 1, difference: {times: 0.01, unit: " %"}});  // a fraction
  counts.benchmarks[2].lines[0].values = [2000, ...Array(28).fill(0), 300];
  write("differences", counts);
  write("hostile", {...history({count: 300, name: (i) => i === 10 ? `\u05e9\u05dc\u05d5\u05dd ${script_injection}` : prefixed(i), subject: (i) => i % 2 ? script_injection : "word ".repeat(400)}), kind: "comparison", results: gate({count: 300, name: prefixed}).results});
});

for (const [address, width, scheme] of [["history", 1440, "light"], ["history#b-0", 390, "dark"], ["gate", 390, "dark"], ["gate#b-0", 1440, "light"], ["run", 1440, "light"], ["plan", 1280, "light"], ["plan", 390, "dark"], ["hostile", 390, "light"],
  ["cause", 390, "dark"], ["anchored", 1440, "light"], ["by-platform", 390, "light"]]) {
  test(`${address}, ${width} pixels, ${scheme}: nothing overflows, no injected script runs, and axe finds no violations`, async (t) => {
    const page = await open(t, address, {width, scheme});
    if (address !== "hostile") await page.evaluate(() => { for (const details of document.querySelectorAll("details")) details.open = true; });
    await page.evaluate(async () => { for (let frame = 0; frame < 6; ++frame) await new Promise(requestAnimationFrame); });
    assert.equal(await page.evaluate(() => window.pwned), undefined);
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= window.innerWidth));
    const cdp = await page.context().newCDPSession(page);  // the page's policy forbids other scripts, but the debugger is exempt
    await cdp.send("Runtime.evaluate", {expression: axe});
    const {result} = await cdp.send("Runtime.evaluate", {awaitPromise: true, returnByValue: true,
      expression: "axe.run({resultTypes: ['violations']}).then((r) => r.violations.map((v) => v.id + ': ' + v.nodes.slice(0, 3).map((n) => n.html.slice(0, 160)).join(' | ')))"});
    assert.deepEqual(result.value, []);
  });
}

for (const address of ["failing", "failing#b-0", "trend", "trend#b-0", "trend#compare=@2..@9", "history", "anchored", "run", "run#b", "plan", "unmeasured"]) {
  test(`${address}: nothing scrolls sideways, no labels overlap, and names only break at separators`, async (t) => {
    for (const width of [400, 800, 1200]) {
      const page = await open(t, address, {width, height: 8000});  // Charts are only drawn once they're in sight.
      await page.evaluate(() => { for (const details of document.querySelectorAll("details")) details.open = true; });
      assert.deepEqual(await page.evaluate(layoutFaults), [], `at ${width} pixels`);
    }
  });
}

test("a failing gate shows its cause, then its changed rows, and folds the rest away", async (t) => {
  const page = await open(t, "failing", {width: 1200, height: 800});
  const boxes = await Promise.all(["h1", ".cause mark", "tbody tr", "#same", "#accept"].map((part) => page.locator(part).first().boundingBox()));
  assert.ok(boxes.every(({y, height}, i) => y + height <= (boxes[i + 1]?.y ?? 800)), JSON.stringify(boxes));
  assert.match(await page.locator(".cause h2").first().textContent(), /BM_CountWords0.*\+48\s%/);
  assert.doesNotMatch(await page.locator("main").innerText(), /swarmperf accept|BM_CountWords5/);
});

test("a trend's axis has commits and tags, and benchmarks without a change share one overview", async (t) => {
  const page = await open(t, "trend", {width: 1200});
  const labels = await page.locator("canvas").first().evaluate((canvas) => canvas.labels.map(({words}) => words));
  assert.ok(labels.includes("v1.2") && labels.includes(hash(11).slice(0, 7)) && labels.includes("12 Nov"), labels.join());
  assert.equal(await page.locator("#steady li").count(), 10);
  assert.match(await page.locator("figcaption").first().textContent(), /same code as at an earlier point/);
});

test("a trend charts each category on each platform, and counts a benchmark once", async (t) => {
  const names = ["core/dot", "core/gemm", "memory/heap", "memory/tiers", "wasm/load"];
  const facts = {...history({commits: 12, count: 10, name: (i) => names[i >> 1]}), is_backfill: true};
  facts.benchmarks.forEach((one, i) => Object.assign(one, {primary: true, metric: "time", platform: i % 2 ? "node" : "native"}));
  facts.benchmarks.splice(8, 1);  // Only Node loads modules.
  facts.benchmarks.push({...facts.benchmarks[2], id: "b-10", primary: false, metric: "peak", change: "+9 %"});
  write("categories", facts);
  const page = await open(t, "categories");
  const charts = await page.locator(".trends .card").evaluateAll((cards) =>
    cards.map((card) => [...card.querySelectorAll("h3, p > a")].map(({textContent}) => textContent).join(", ")));
  assert.deepEqual(charts, ["core/dot time, native, node", "core/gemm peak, native", "memory/heap time, native, node", "wasm/load time, node"]);
  assert.equal(await page.locator("#steady h2").textContent(), "No change in 3 benchmarks");
  assert.deepEqual(await page.locator("#steady .name").allTextContents(), names.slice(2));
});

test("an axis covers the intervals and the pairs that it draws", async (t) => {
  const page = await open(t, "anchored");
  await page.locator("canvas").first().waitFor();
  const {min, max} = await page.locator(".chart").first().evaluate(({chart}) => ({min: chart.scales.y.min, max: chart.scales.y.max}));
  assert.ok(min <= 5000 - 900 && max >= 5500 + 900, `${min} to ${max}`);
  const facts = gate();
  facts.results[0].pairs.push(69.9);
  write("far", facts);
  const ticks = await (await open(t, "far")).locator("thead svg text").allTextContents();
  assert.ok(ticks.includes("+100 %") && ticks.includes("0 %"), ticks.join());
});

test("a commit is its hash, then its subject in quotes", async (t) => {
  const named = `${hash(5).slice(0, 7)} "Change number 5"`;
  assert.ok((await (await open(t, "history")).locator("article header p").first().innerText()).startsWith(`since ${named}, Ana`));
  assert.ok((await (await open(t, "trend")).locator("#timeline").innerText()).includes(named));
});

test("the first screen shows what is slower, by how much, since whose commit, and what to do next", async (t) => {
  for (const [address, wanted] of [["history", ["BM_0", "10 % slower", "Change number 5", "Ana", "swarmperf profile"]], ["gate", ["BM_0", "+48 %", "checksum", "swarmperf profile"]]]) {
    for (const [width, height] of [[1440, 900], [390, 844]]) {
      const page = await open(t, address, {width, height});
      for (const text of wanted) {
        const box = await page.locator("main").getByText(text).first().boundingBox();
        assert.ok(box && box.y >= 0 && box.y + box.height <= height && box.x + box.width <= width, `${address} at ${width}: ${text} ${JSON.stringify(box)}`);
      }
    }
  }
});

test("a gate and a step in a history show their cause: the line, the commit, the allocations and a flame graph", async (t) => {
  for (const address of ["cause", "cause#b-0", "anchored"]) {
    const cause = (await open(t, address)).locator(".cause:visible").first();
    assert.equal(await cause.locator("mark").textContent(), `    8    ${script_injection}\n`);
    assert.match(await cause.textContent(), /sum\.cpp:8; came with 4f2a1c9e01.*int checksum.*Allocations: 12 → 1,036/s);
    if (address === "cause") await cause.getByText("Flame graph").click();
    assert.equal(await cause.locator(".flame .slower").textContent(), "checksum +2 µs");
  }
});

test("a line of ratios names its machine and its marks, and the measured times are one click away", async (t) => {
  const card = (await open(t, "anchored")).locator("article.card").first();
  assert.match(await card.textContent(), /◆ the benchmark was edited.*scaled to AMD EPYC/s);
  await card.getByRole("button", {name: "Show the measured times"}).click();
  assert.match(await card.textContent(), /Times as they were measured/);
  assert.doesNotMatch(await card.textContent(), /◆/);
});

test("the first screen of a plan has the score, the missed must-have with its reason, and the answers", async (t) => {
  const page = await open(t, "plan", {width: 1280, height: 800});
  for (const text of ["71", "1 missed", "target 0", "limited by memory: as fast as copying", "Ahead of Eigen?", "Yes", "Scales?", "No"]) {
    const box = await page.locator("main").getByText(text, {exact: true}).first().boundingBox();
    assert.ok(box && box.y + box.height <= 800, `${text} ${JSON.stringify(box)}`);
  }
  assert.deepEqual(await page.locator("#must-haves td b").allInnerTexts(), ["missed", "unsure", "not measured yet", "met"]);
  assert.equal(await page.locator("#must-haves th").first().innerText(), "target 0\nb");
  assert.equal(await page.locator("#must-haves td.wrap").first().innerText(), "limited by memory: as fast as copying\nworst of 34");
  assert.deepEqual(await page.locator("#misses th").allInnerTexts(), ["target 8\nb", "target 4\nb"], "the larger gap is first");
  assert.equal(await page.locator("#plain-loop, #platforms, #growth-0").count(), 0, "declared charts replace the guessed ones");
  const order = await page.locator(".answers, #must-haves, #chart-1, #chart-4, #misses").evaluateAll((all) => all.map((one) => one.id || one.className));
  assert.deepEqual(order, ["answers", "must-haves", "misses", "chart-1", "chart-4"]);
});

test("must-haves have a column for each platform, the worst row first", async (t) => {
  const page = await open(t, "by-platform", {width: 1280, height: 800});
  const rows = await page.locator("#must-haves tr").evaluateAll((all) => all.map((row) => [...row.cells].slice(2).map((cell) => cell.innerText.split(":")[0].trim())));
  assert.deepEqual(rows, [["Native", "Node"], ["met", "missed"], ["unsure"], ["met", "not measured yet"], ["doesn't apply", "met"]]);
});

test("a must-have's cell has its result and its cause until it's opened, and a failed benchmark is on the first screen", async (t) => {
  const page = await open(t, "by-platform", {width: 390, height: 800});
  const cell = page.locator("#must-haves tbody tr").first().locator("td > div").last();
  assert.equal(await cell.innerText(), "missed: 1.3× at worst; 17 of 34 cases met\nlimited by memory: as fast as copying");
  await cell.locator("summary").click();
  assert.match(await cell.innerText(), /\na caveat\n.*worst of 34/s);
  const box = await page.locator("#failed").getByText("core/dot").boundingBox();
  assert.ok(box.y + box.height <= 800, JSON.stringify(box));
});

test("a platform has the same colour in every chart, and a limit is drawn as a mark", async (t) => {
  const page = await open(t, "plan", {height: 3000}), guessed = await open(t, "run", {height: 3000});
  const colours = async (where, selector, property = "fill") => {
    await where.locator(selector).first().waitFor();
    return where.locator(selector).evaluateAll((all, name) => all.map((one) => getComputedStyle(one)[name]), property);
  };
  const [native, node, chromium] = await colours(page, "#chart-1 .plot rect");
  assert.equal(new Set([native, node, chromium]).size, 3);
  assert.deepEqual(await colours(page, "#chart-2 .plot rect"), [node, native]);
  assert.deepEqual(await colours(page, "#chart-3 .plot path", "stroke"), [native, node, chromium]);
  assert.deepEqual(await colours(guessed, "#platforms .plot rect"), [native, node, chromium]);
  assert.equal(await page.locator("#chart-2 .plot path.limit").count(), 1);
  assert.match(await page.locator("#chart-1 .plot").textContent(), /not measured/);
  assert.match(await page.locator("#chart-4").innerText(), /Not measured/);
});

test("a flame graph can be searched and zoomed with the keyboard, and hides labels that don't fit", async (t) => {
  const facts = gate(), box = (name, share, kind, inner = []) => ({name, share, kind, inner, change: ""});
  facts.profiles[0].calls = box("all", 1, "runtime", [box("parse", 0.9, "own"), box("memcpy", 0.02, "library")]);
  write("flame", facts);
  const page = await open(t, "flame#b-0"), small = page.locator(".detail .box.library");
  const fontSize = () => small.evaluate((node) => getComputedStyle(node).fontSize);
  assert.equal(await fontSize(), "0px");
  await page.locator(".detail").getByLabel("Find a function").fill("memc");
  assert.equal(await page.locator(".detail .found").textContent(), "memcpy");
  await page.keyboard.press("Enter");
  await page.locator(".detail .box.library:focus").waitFor();
  assert.deepEqual([await fontSize(), await page.locator(".detail .box.own").isVisible()], ["12px", false]);
  await page.keyboard.press("Escape");
  assert.ok(await page.locator(".detail .box.own").isVisible());
});

test("the profile of one version has no column for changes", async (t) => {
  const facts = gate();
  facts.profiles[0].paired = false;
  write("profile", facts);
  const page = await open(t, "profile#b-0");
  assert.deepEqual(await page.locator(".detail").getByRole("table").last().locator("thead th").allInnerTexts(), ["Function, without its callees", "Share", "Time"]);
});

test("a gate that measured nothing has no empty box and no empty column", async (t) => {
  const page = await open(t, "unmeasured");
  assert.equal(await page.locator("section.card").count(), 0);
  assert.deepEqual(await page.locator("#same thead th").allInnerTexts(), ["Benchmark", "Change"]);
});

test("a chart can be explored with the mouse and the keyboard, zoomed, and saved as a picture", async (t) => {
  const page = await open(t, "history"), plot = page.locator(".plot").first(), statusLine = page.locator("figcaption [role=status]").first();
  const over = await plot.locator(".u-over").boundingBox();
  await page.mouse.move(over.x + over.width - 1, over.y + 50);
  assert.match(await statusLine.innerText(), /^5\.\d+ µs · 30 Nov 2026 · \w{7} "Change number 29" · Luis$/);
  await plot.focus();
  await page.keyboard.press("ArrowLeft");
  assert.match(await statusLine.innerText(), /Change number 28/);
  const picture = () => plot.locator("canvas").evaluate((canvas) => canvas.toDataURL()), whole = await picture();
  await page.keyboard.press("+");
  assert.notEqual(await picture(), whole);
  const saved = async (button) => {
    const [download] = await Promise.all([page.waitForEvent("download"), button.click()]), bytes = readFileSync(await download.path());
    assert.match(download.suggestedFilename(), /\.png$/);
    return [bytes.toString("latin1", 1, 4), bytes.readUInt32BE(16), bytes.length > 5000];
  };
  assert.deepEqual(await saved(page.getByRole("button", {name: /^Save picture/}).first()), ["PNG", 1880, true]);
  await page.goto(new URL("run.html", page.url()).href);
  assert.deepEqual(await saved(page.locator("#targets").getByRole("button", {name: /^Save picture/})), ["PNG", 1880, true]);
});

test("a URL can point to a benchmark, a comparison of two commits, or a search", async (t) => {
  const page = await open(t, "big"), rows = page.locator("#benchmarks tbody tr:visible");
  assert.ok(await page.locator("canvas").count() <= 3, "only what is seen is drawn");
  await page.keyboard.press("j");
  await page.keyboard.press("j");
  assert.equal(await page.evaluate(() => document.activeElement.textContent), "BM_10");
  await page.keyboard.press("/");
  await page.keyboard.type("BM_110");
  assert.deepEqual(await rows.locator("th").allInnerTexts(), ["BM_110"]);
  assert.match(page.url(), /\?find=BM_110$/);
  await navigate(page, () => rows.getByRole("link").click());
  assert.match(await page.locator(".detail").innerText(), /BM_110[^]*Change number 775/);
  await page.locator(".detail canvas").first().waitFor();
  assert.equal(await page.locator(".detail canvas").count(), 1);
  await navigate(page, () => page.keyboard.press("Escape"));
  assert.equal(await page.evaluate(() => document.activeElement.textContent), "BM_110");
  const [older, newer] = await page.evaluate(() => JSON.parse(document.getElementById("facts").textContent).runs.commit.filter((_, i) => i === 300 || i === 999));
  const setHash = (to) => navigate(page, () => page.evaluate((text) => { location.hash = text; }, to));
  await setHash(`compare=${older}..${newer.slice(0, 7)}`);
  assert.match(await page.locator(".detail h2").first().innerText(), /^1\d slower, 18\d unchanged$/);
  assert.match(await page.locator(".detail code").first().innerText(), new RegExp(`^swarmperf ab ${older} ${newer}$`));
  await setHash("compare=v1.0..v2.0");
  assert.match(await page.locator(".detail code").first().innerText(), /^swarmperf ab v1\.0 v2\.0$/);
});

test("two commits only differ by more than their intervals and the tolerance", async (t) => {
  const page = await open(t, "ratios#compare=@0..@29");
  assert.equal(await page.locator(".detail h2").first().innerText(), "1 slower, 3 unchanged");
});

test("two runs of one commit can be compared, even if a value was 0 or the noise is unknown", async (t) => {
  const page = await open(t, "again#compare=@29..@29"), detail = page.locator(".detail");
  assert.equal(await detail.locator("h2").first().innerText(), "3 unchanged, 1 with too few runs to tell");
  await detail.locator("select").first().selectOption({index: 29});
  await detail.getByText("from 0").waitFor();
  assert.equal(await detail.locator("h2").first().innerText(), "2 slower, 1 unchanged, 1 with too few runs to tell");
  assert.equal(await detail.getByText("swarmperf ab").count(), 0, "it would compare the commit with itself");
});

test("changes of fractions and counts are shown as differences, and the largest can be sorted to the top", async (t) => {
  const page = await open(t, "differences#compare=@0..@29"), rows = page.locator(".detail tbody tr"), names = () => rows.locator("th").allInnerTexts();
  const changeOf = (name) => rows.filter({hasText: name}).locator("td").nth(1).innerText();
  assert.match(await changeOf("BM_0"), /\+\d+(\.\d)? %$/);
  assert.match(await changeOf("BM_1"), /−20 pages$/);
  assert.match(await changeOf("BM_2"), /\+3\.0 %$/);
  await page.locator(".detail").getByRole("button", {name: "Change", exact: true}).focus();
  await page.keyboard.press("Enter");
  await page.keyboard.press("Enter");
  assert.deepEqual(await names(), ["BM_2", "BM_0", "BM_3", "BM_1"]);
});

test("the page of a benchmark without pairs doesn't mention pairs", async (t) => {
  const page = await open(t, "nine#b-8");
  assert.match(await page.locator(".detail").innerText(), /= same/);
  assert.doesNotMatch(await page.locator(".detail").innerText(), /^0$/m);
  const others = await open(t, "counts");
  assert.doesNotMatch(await others.locator("main").textContent(), /undefined|each pair/);
});

test("a search finds the benchmarks of a comparison", async (t) => {
  const page = await open(t, "nine");
  await page.locator("#find").fill("BM_1");
  assert.deepEqual(await page.locator("section.card tbody th:visible").allInnerTexts(), ["BM_1"]);
  assert.equal(await page.locator(".search [role=status]").innerText(), "1 found");
});

test("every process of a run is drawn as a point, and a benchmark's own page plots its processes", async (t) => {
  const page = await open(t, "run");
  await page.locator("#values").scrollIntoViewIfNeeded();
  await page.locator("#values tbody circle").nth(2).waitFor();
  await page.locator("#values").getByRole("link", {name: "b"}).click();
  assert.match(await page.locator(".detail .plot").getAttribute("aria-label"), /^3 processes/);
});

test("a column sorts numerically across units, and a second click reverses the order", async (t) => {
  const page = await open(t, "run"), names = () => page.locator("#values tbody th").allInnerTexts();
  await page.locator("#values").getByRole("button", {name: "Median"}).click();
  assert.deepEqual(await names(), ["c", "b", "a"]);
  await page.locator("#values").getByRole("button", {name: "Median"}).click();
  assert.deepEqual(await names(), ["a", "b", "c"]);
});

test("printing uses the light theme even in dark mode, and includes every chart", async (t) => {
  const page = await open(t, "history", {scheme: "dark"});
  await page.evaluate(() => window.dispatchEvent(new window.Event("beforeprint")));
  assert.equal(await page.evaluate(() => getComputedStyle(document.documentElement).getPropertyValue("--ink")), "#1b1f23");
  assert.ok(await page.locator("canvas").first().evaluate((canvas) => canvas.width > 1500), "fine enough for a printer");
  assert.ok((await page.pdf({format: "A4"})).length > 20000);
});

test("the headline and its table are shown without JavaScript", async (t) => {
  const page = await open(t, "gate", {scripts: false});
  assert.match(await page.locator("body").innerText(), /BM_0 is 48 % slower[^]*BM_0\s+\+48 %/);
});
