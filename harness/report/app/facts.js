// Reads the facts of this page: every number, verdict and command, as computed by the C++ code in harness/report/. The other scripts only draw them.
export const ownFacts = JSON.parse(document.getElementById("facts").textContent);
// With ?branch=NAME, the page shows the history of that branch instead.
export const shownBranch = ownFacts.branches?.find(({name}) => name === new URLSearchParams(location.search).get("branch"));
export const facts = shownBranch?.page ?? ownFacts;
export const {benchmarks = [], results = [], profiles = [], processes = []} = facts;

// These benchmarks have a page of their own, at #id.
export const paged = new Set([...benchmarks, ...results, ...profiles, ...processes].map(({id}) => id));
export const hasPage = (id) => paged.has(id);

// The runs are the positions on the time axis, oldest first.
export const runs = (() => {
  const {time = [], commit, subject, author, authors, url, session, dirty, tags} = facts.runs || {};
  let now = 0;
  return time.map((step, i) => {
    now += step;
    return {at: i, time: now, commit: commit[i], tag: tags?.[commit[i]] || "",
      subject: subject[i], author: authors[author[i]] || "", url: url?.[i] || "", session: session[i], isDirty: Boolean(dirty?.[i])};
  });
})();
export const dayOf = (run) => new Date(1000 * run.time).toUTCString().slice(5, 16).replace(/^0/, "");
// A commit's hash refers to its newest run, preferably one without uncommitted changes. Other runs are named by their index: "@3".
const runOf = new Map([...runs].sort((a, b) => b.isDirty - a.isDirty).map((run) => [run.commit, run]));
export const nameOfRun = (run) => run.commit && runOf.get(run.commit) === run ? run.commit : `@${run.at}`;
export const runNamed = (name) => /^@\d+$/.test(name) ? runs[Number(name.slice(1))]
  : runs.findLast((run) => name.length > 3 && nameOfRun(run) === run.commit && (run.commit.startsWith(name) || name.startsWith(run.commit)));

// A history holds fixed-point integers: 543 with 2 decimals and the unit " µs" is 5.43 µs.
export const valueOf = (benchmark, number) => (number / 10 ** benchmark.decimals).toFixed(benchmark.decimals) + benchmark.unit;

// linesOf() decodes and caches the history of a benchmark on each kind of machine, as {machine, points: [{at, value, low, high, isCarried}]}.
const read = new Map();
export function linesOf(benchmark) {
  if (!read.has(benchmark)) {
    read.set(benchmark, benchmark.lines.map(({machine, from, values, spread, carried}) => {
      const points = [], repeated = new Set(carried);
      let value = 0;
      values.forEach((step, i) => {
        if (step === null) return;
        value += step;
        const [below, above] = spread ? spread.slice(2 * points.length, 2 * points.length + 2) : [0, 0];
        points.push({at: from + i, value, low: value - below, high: value + above, isCarried: repeated.has(from + i)});
      });
      return {machine, points};
    }));
  }
  return read.get(benchmark);
}
