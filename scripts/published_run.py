"""Reads a run of scripts/bench from its report, and reduces it to what the manual quotes."""
import json
import re
from collections import Counter
from typing import Any

Facts = dict[str, Any]
PLATFORM_NAMES = {"native": "native", "node": "Node"}


def facts_of(page: str) -> Facts:
    found = re.search(r'<script type="application/json" id="facts">(.*?)</script>', page, re.DOTALL)
    return json.loads(found[1]) if found else {}


def session_details(facts: Facts) -> dict[str, str]:
    return {f"{section}: {name}": value for section, rows in facts["environment"] for name, value in rows}


def why_unfit(facts: Facts) -> str:
    """Returns why this report's figures can't be published, or an empty text."""
    # With the trend's results in the database, the page is a history whose newest session is the run.
    if "must_haves" not in facts.get("targets", {}) or "charts" not in facts or session_details(facts)["Session: kind"] != "run":
        return "the newest result isn't a run of scripts/bench"
    if any("did not finish" in line or "didn't finish" in line for line in facts["grounds"]):
        return "the run was interrupted"
    if any(point["old"] for chart in facts["charts"] for _, point in chart_points(chart)):
        return "some figures are from an earlier run"
    return ""


def chart_points(chart: Facts) -> list[tuple[str, Facts]]:
    """Returns each bar or point with its row's name. A point's name ends in its position."""
    bars = [(row["name"], bar) for row in chart.get("rows", []) for bar in row["bars"]]
    return bars + [(f"{line['name']}, {point['x']:g}", point) for line in chart.get("lines", []) for point in line["points"]]


def chart_values(chart: Facts) -> dict[str, dict[str, float]]:
    values: dict[str, dict[str, float]] = {}
    for name, point in chart_points(chart):
        if platform := PLATFORM_NAMES.get(point["platform"].partition("/")[0]):
            values.setdefault(name, {})[platform] = point["value"]
    return values


def result_of(target: Facts) -> dict[str, str]:
    return {"status": target["status"], "summary": target["summary"]}


def must_have_rows(targets: Facts) -> list[Facts]:
    """The manual gives two must-haves one row if they only differ in their platform."""
    table = targets["must_haves"]
    rows: dict[tuple[str, str], Facts] = {}
    for row in table["rows"]:
        target = targets["list"][row["target"]]
        cells = {PLATFORM_NAMES[platform]: result_of(cell) for platform, cell in zip(table["platforms"], row["cells"], strict=True) if cell}
        title, limit = target["title"].removesuffix(" under Node"), target["limit"]
        rows.setdefault((title, limit), {"title": title, "limit": limit, "results": {}})["results"] |= cells or {"any": result_of(target)}
    return list(rows.values())


def summarise(facts: Facts, node_version: str) -> Facts:
    details, targets = session_details(facts), facts["targets"]
    distinct = [target for target in targets["list"] if not target["repeats"]]
    return {
        "commit": details["Build: name"],
        "began": details["Session: began"],
        "seconds": float(details["Session: took"].removesuffix(" s")),
        "machine": details["Machine: class"],
        "node": node_version,
        "must_have_counts": dict(Counter(target["status"] for target in distinct if target["tier"] == 1)),
        "target_counts": dict(Counter(target["status"] for target in distinct)),
        "must_haves": must_have_rows(targets),
        "targets": {target["title"]: result_of(target) for target in distinct if target["tier"] > 1 and target["summary"]},
        "charts": {f"{chart['category']}: {chart['title']}": chart_values(chart) for chart in facts["charts"]},
    }
