"""Writes the passages of the manual that quote the runtime's figures. Each function returns one passage in Markdown."""
from collections.abc import Callable, Iterable
from statistics import geometric_mean
from typing import Any

Run = dict[str, Any]  # This is what published_run.summarise() returns.
Format = Callable[[float], str]
STATUS_WORDS = {"met": "met", "missed": "**missed**", "unsure": "unsure", "unmeasured": "not measured", "unmeasurable": "can't be measured"}
PRODUCT = "Kernels: A product of 1000 × 1000 under Node"
SWARM = "The swarm, from 1 to 50 agents: "
COLLECTOR = "Memory and garbage collection: Under Node: "
DAA = "Decentralized autonomous agents (DAA): "


def digits(value: float, count: int = 2) -> str:
    """Runs differ by several per cent, so two digits are enough."""
    return f"{float(f'{value:.{count}g}'):,.10g}"


def milliseconds(seconds: float) -> str:
    return f"{digits(1e3 * seconds)} ms"


def megabytes(size: float) -> str:
    return f"{size / 1e6:.0f} MB"


def percent(share: float) -> str:
    return f"{digits(100 * share)} %"


def times(ratio: float) -> str:
    return f"{ratio:.2f}×"


def table(header: list[str], rows: Iterable[list[str]], align: str = "--:") -> str:
    lines = [header, *rows]
    text = ["| " + " | ".join(line) + " |" for line in lines]
    return "\n".join([text[0], "|---|" + f"{align}|" * (len(header) - 1), *text[1:]])


def value(run: Run, chart: str, row: str, platform: str = "Node") -> float:
    return run["charts"][chart][row][platform]


def both_platforms(run: Run, chart: str, row: str, form: Format) -> list[str]:
    values = run["charts"][chart][row]
    return [form(values[platform]) if platform in values else "" for platform in ("native", "Node")]


def machine_text(machine: str) -> str:
    processor, cores = machine.split(", ")[:2]
    return f"{cores} of an {processor}" if processor[0] in "AEIOU" else f"{cores} of a {processor}"


def result_text(result: dict[str, str]) -> str:
    return ": ".join(filter(None, [STATUS_WORDS[result["status"]], result["summary"]]))


def counts_text(counts: dict[str, int]) -> str:
    parts = [f"{counts[status]} {word.strip('*')}" for status, word in STATUS_WORDS.items() if counts.get(status)]
    return " and ".join(filter(None, [", ".join(parts[:-1]), parts[-1]]))


def measured_count(counts: dict[str, int]) -> int:
    return sum(counts.get(status, 0) for status in ("met", "missed", "unsure"))


def headline(run: Run) -> str:
    means = [times(geometric_mean(row["native"] for row in run["charts"][f"Kernels: Against {peer}"].values())) for peer in ("Eigen", "OpenBLAS")]
    tasks = [digits(value(run, SWARM + chart, "all cores, 50", platform)) for chart, platform in
             [("Throughput, native", "native"), ("Throughput under Node", "Node")]]
    product = next(row for row in run["must_haves"] if row["title"].startswith("a matrix product"))["results"]
    rows = [["a matrix product of 1000 × 1000; natively on one thread", *(product[platform]["summary"] for platform in ("native", "Node"))],
            ["speed against [Eigen and OpenBLAS](workloads/peers/README.md#figures), on average", " and ".join(means), ""],
            ["*medium tasks* a second, which take a few microseconds each, with 50 agents", *tasks],
            ["loading the npm package", *both_platforms(run, "Loading WebAssembly: Time until a module is ready", "the npm package", milliseconds)],
            ["payments a second, in memory", *both_platforms(run, DAA + "Token transfers a second", "transfers", lambda rate: f"{digits(rate / 1e6)} million")]]
    must_haves, targets = run["must_have_counts"], run["target_counts"]
    return (f"One run of `./scripts/bench` took {run['seconds'] / 60:.0f} minutes on {machine_text(run['machine'])}, with Node {run['node']}. "
            f"It met {targets['met']} of the {measured_count(targets)} targets that it measured, and {must_haves['met']} of the "
            f"{sum(must_haves.values())} [most important ones](baselines/README.md#the-must-haves).\n\n" + table(["", "native", "Node"], rows))


def must_haves(run: Run) -> str:
    def cells(results: dict[str, dict[str, str]]) -> list[str]:
        if "any" in results:
            return [result_text(results["any"]), "the same"]
        return [result_text(results[platform]) if platform in results else "doesn't apply" for platform in ("native", "Node")]

    counts = run["must_have_counts"]
    return (f"These are the results of [the published run](#published-figures) for {sum(counts.values())} must-haves: {counts_text(counts)}.\n\n"
            + table(["must-have", "limit", "native", "Node"], ([row["title"], row["limit"], *cells(row["results"])] for row in run["must_haves"]), "---"))


def second_worker(run: Run) -> str:
    def gain(task: str, pattern: str) -> str:
        chart = f"Agents under Node: Throughput, {task} tasks"
        return f"{value(run, chart, f'{pattern}, all cores') / value(run, chart, f'{pattern}, 1 worker'):.1f}×"

    tasks = ["light", "medium", "heavy"]
    steady = run["targets"]["efficiency per core at 20 agents, under steady load"]
    return (table(["pattern", *tasks], ([pattern, *(gain(task, pattern) for task in tasks)] for pattern in ("ring", "mesh")))
            + f"\n\nUnder steady load, the efficiency per core at 20 agents is {result_text(steady)}.")


def collector(run: Run) -> str:
    columns: list[tuple[str, str, Format]] = [
        ("99th percentile of asks", "latency of asks", milliseconds), ("longest pause", "the longest pause", milliseconds),
        ("time in the collector", "time in the collector", percent), ("heaps", "size of the heap", megabytes)]
    return table(["kept", *(heading for heading, _, _ in columns)],
                 ([kept, *(form(value(run, COLLECTOR + chart, kept)) for _, chart, form in columns)] for kept in run["charts"][COLLECTOR + columns[0][1]]))


def node_settings(run: Run) -> str:
    memory = "Loading WebAssembly: Memory at the start, under Node"
    return table(["", "by default", "with one thread or worker"], [
        ["`multiply()` of 1000 × 1000", *(milliseconds(value(run, PRODUCT, row)) for row in ("multiply()", "multiply(), one thread"))],
        ["memory at the start, beyond Node's own", *(megabytes(value(run, memory, row)) for row in ("default workers", "one worker"))]])


def peers(run: Run) -> str:
    def ratio_range(peer: str, work: str) -> str:
        ratios = [f"{row['native']:.2f}" for name, row in run["charts"][f"Kernels: Against {peer}"].items() if name.partition(",")[0] == work]
        return " to ".join(dict.fromkeys([min(ratios, key=float), max(ratios, key=float)])) if ratios else ""

    works = dict.fromkeys(name.partition(",")[0] for name in run["charts"]["Kernels: Against Eigen"])
    return table(["work", "OpenBLAS", "Eigen"], ([work, ratio_range("OpenBLAS", work), ratio_range("Eigen", work)] for work in works))


def availability(study: Run) -> str:
    """Takes what ci/studies/availability.py has written."""
    def share(platform: str, figure: str) -> str:
        return f"{int(1e5 * study['platforms'][platform][figure]) / 1e3:g} %"  # This rounds down, so that 100 % means every request.

    rows = [[title, share("native", figure), share("Node", figure)]
            for figure, title in {"available": "all 50 answers of a turn within 5 ms", "answered_in_time": "a right answer within 500 ms"}.items()]
    introduction = f"These are {study['minutes']:g} minutes of that command, on {machine_text(study['machine'])}:"
    return f"{introduction}\n\n" + table(["requests with", "native", "Node"], rows)


PASSAGES: dict[str, Callable[[Run], str]] = {passage.__name__: passage for passage in (headline, must_haves, second_worker, collector, node_settings, peers)}
