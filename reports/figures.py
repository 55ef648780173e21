"""Draws figures for papers, as PDF and SVG, from a report's data. `swarmperf report --figures FOLDER` calls this.

    python3 reports/figures.py facts.json FOLDER

This script only draws; harness/report/README.md describes the facts that it reads. It needs matplotlib.
"""
from __future__ import annotations

import itertools
import json
import sys
from collections.abc import Sequence
from datetime import datetime, timezone
from pathlib import Path

import matplotlib

matplotlib.use("Agg")
from matplotlib import pyplot  # noqa: E402
from matplotlib.axes import Axes  # noqa: E402

COLOURS = {"worse": "#b04a00", "better": "#1a5fa8", "": "#1b1f23"}
BAND = "#ebedf0"
MAX_FIGURES = 40  # figures of each kind; benchmarks that changed come first


def plain(text: str) -> str:
    """Escapes dollar signs, which matplotlib would interpret as a formula."""
    return text.replace("$", r"\$")


def scaled(series: dict, numbers: Sequence[int | None]) -> list[float]:
    """Converts the fixed-point numbers of a history or of runs to their unit."""
    return [float("nan") if number is None else number / 10 ** series["decimals"] for number in numbers]


def values_of(line: dict) -> list[int | None]:
    """Decodes the values of a line, which are stored as differences from the previous value."""
    last, values = 0, []
    for step in line["values"]:
        last += step or 0
        values.append(None if step is None else last)
    return values


def history(plot: Axes, benchmark: dict, runs: dict) -> None:
    """Draws medians with their 95 % intervals, a line for each kind of machine, and markers for the changes."""
    days = [datetime.fromtimestamp(second, timezone.utc) for second in itertools.accumulate(runs["time"])]
    if "tolerance" in benchmark:
        plot.axhspan(*scaled(benchmark, [benchmark["tolerance"]["low"], benchmark["tolerance"]["high"]]), color=BAND, label=benchmark["tolerance"]["text"])
    for line in benchmark["lines"]:
        known = [(line["from"] + i, value) for i, value in enumerate(values_of(line)) if value is not None]
        when, middle = [days[i] for i, _ in known], [value for _, value in known]
        if spread := line.get("spread"):
            lower, upper = [m - low for m, low in zip(middle, spread[::2])], [m + high for m, high in zip(middle, spread[1::2])]
            plot.fill_between(when, scaled(benchmark, lower), scaled(benchmark, upper), color="#9aa3ad", alpha=0.4, linewidth=0)
        plot.plot(when, scaled(benchmark, middle), marker=".", markersize=3, linewidth=0.8, color=COLOURS[""], label=plain(line["machine"]))
    for change in benchmark["changes"]:
        plot.axvline(days[change["at"]], color=COLOURS[change["tone"]], linestyle="--", linewidth=0.8, label=change["text"])
    plot.set_ylabel(benchmark["unit"].strip() or "count")
    plot.figure.autofmt_xdate()


def pairs(plot: Axes, result: dict) -> None:
    """Draws the change of each pair, with the tolerance, the estimate and its interval."""
    plot.axhspan(-result["tolerance"], result["tolerance"], color=BAND, label="tolerance")
    plot.axhline(0, color="#59626d", linewidth=0.6)
    ends = [result["low"], result["high"]]
    if None not in ends:
        plot.axhspan(*ends, color=COLOURS[result["tone"]], alpha=0.2, linewidth=0, label=f"{result['change']} ({result['interval']})")
    plot.plot(range(1, len(result["pairs"]) + 1), result["pairs"], "o", markersize=4, color=COLOURS[result["tone"]])
    plot.set_xlabel("pair, in the order measured")
    plot.set_ylabel(f"change{', per cent' if result['unit'] == ' %' else ' in' + result['unit']}")


def distribution(plot: Axes, result: dict) -> None:
    """Draws the cumulative distribution of each version's runs."""
    launches = result["launches"]
    for side, style in (("before", "--"), ("after", "-")):
        values = sorted(scaled(launches, launches[side]))
        plot.step(values, [100 * (i + 1) / len(values) for i in range(len(values))], style, where="post", color=COLOURS[""], label=side)
    plot.set_xlabel(launches["unit"].strip() or "count")
    plot.set_ylabel("runs at or below, per cent")


def growth(plot: Axes, chart: dict) -> None:
    """Draws throughput against the number of agents, compared with linear growth."""
    for line in chart["lines"]:
        name = plain(line["name"] or chart["title"])
        drawn, = plot.plot([p[0] for p in line["points"]], [p[1] for p in line["points"]], marker="o", markersize=3, label=name)
        if linear := line.get("linear"):
            plot.plot([p[0] for p in linear], [p[1] for p in linear], ":", color=drawn.get_color(), linewidth=0.8)
    plot.set_xlabel("agents")
    plot.set_ylabel(chart["what"])


def peers(plot: Axes, bars: list[dict]) -> None:
    """Draws the speed-up of our code over each other implementation."""
    bars = sorted(bars, key=lambda bar: bar["times"])
    plot.barh([plain(f"{bar['name']} {bar['platform']}, {bar['against']}") for bar in bars], [bar["times"] for bar in bars], color=COLOURS[""])
    plot.axvline(1, color=COLOURS["worse"], linewidth=0.8)
    plot.set_xscale("log")
    plot.set_xlabel("times as fast")


def write(folder: Path, name: str, title: str, draw, *arguments: object, height: float = 2.6) -> None:
    """Writes one figure as PDF and SVG, sized for a two-column layout."""
    figure, plot = pyplot.subplots(figsize=(5.2, height), layout="constrained")
    draw(plot, *arguments)
    plot.set_title(plain(title[:80]), fontsize=8)
    if plot.get_legend_handles_labels()[0]:
        plot.legend(fontsize=6, frameon=False)
    for kind in ("pdf", "svg"):
        figure.savefig(folder / f"{name}.{kind}", metadata={"Date": None} if kind == "svg" else {"CreationDate": None})
    pyplot.close(figure)


def main(facts: dict, folder: Path) -> int:
    """Writes every figure for which there is data, and returns how many there are."""
    folder.mkdir(parents=True, exist_ok=True)
    pyplot.rcParams.update({"font.size": 7, "svg.hashsalt": "swarmperf"})
    count = 0
    for benchmark in facts.get("benchmarks", [])[:MAX_FIGURES]:
        write(folder, f"history-{benchmark['id']}", benchmark["name"], history, benchmark, facts["runs"])
        count += 1
    for result in [one for one in facts.get("results", []) if one["pairs"]][:MAX_FIGURES]:
        write(folder, f"pairs-{result['id']}", result["name"], pairs, result)
        write(folder, f"runs-{result['id']}", result["name"], distribution, result)
        count += 2
    for number, chart in enumerate(facts.get("growth", [])[:MAX_FIGURES], 1):
        write(folder, f"growth-{number}", chart["title"], growth, chart)
        count += 1
    if bars := facts.get("peers"):
        write(folder, "peers", "Own code against others", peers, bars, height=0.6 + 0.14 * len(bars))
        count += 1
    return count


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit("usage: figures.py FACTS.json FOLDER")
    if not main(json.loads(Path(sys.argv[1]).read_text(encoding="utf-8")), Path(sys.argv[2])):
        sys.exit("there is nothing to draw: this database has no history, no comparison and nothing with several agents")
