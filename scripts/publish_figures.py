#!/usr/bin/env python3
"""Writes the runtime's figures into the manual, from baselines/published_run.json and baselines/availability.json.

    scripts/publish_figures.py --store [--db FILE]    first stores the newest run of scripts/bench, and takes the README's picture of it
    scripts/publish_figures.py                        only rewrites the passages
"""
import argparse
import hashlib
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from figure_texts import PASSAGES, availability
from published_run import facts_of, summarise, why_unfit

ROOT = Path(__file__).resolve().parents[1]
STORED_RUN, STORED_AVAILABILITY = ROOT / "baselines/published_run.json", ROOT / "baselines/availability.json"
PICTURE = ROOT / "docs/pictures/runtime.png"
PAGES = [ROOT / page for page in ("README.md", "baselines/README.md", "workloads/README.md", "workloads/peers/README.md")]
PASSAGE = re.compile(r"(<!--figures:(\w+)-->\n).*?(<!--/figures-->)", re.DOTALL)


def picture_hash() -> str:
    return hashlib.sha256(PICTURE.read_bytes()).hexdigest()


def passages() -> dict[str, str]:
    run = json.loads(STORED_RUN.read_text())
    return {name: write(run) for name, write in PASSAGES.items()} | {"availability": availability(json.loads(STORED_AVAILABILITY.read_text()))}


def with_figures(page: str, texts: dict[str, str]) -> str:
    return PASSAGE.sub(lambda found: f"{found[1]}{texts[found[2]]}\n{found[3]}", page)


def store(database: Path | None) -> None:
    program = ROOT / "build/release/swarmperf"
    if not program.exists():
        sys.exit("publish_figures: swarmperf isn't built yet; run scripts/bench first")
    with tempfile.TemporaryDirectory() as folder:
        page = Path(folder) / "report.html"
        options = [f"--db={database.resolve()}"] if database else []
        if subprocess.run([program, "report", *options, "--out", page], cwd=ROOT, stdout=subprocess.DEVNULL).returncode != 0:
            sys.exit(2)
        facts = facts_of(page.read_text())
        if problem := why_unfit(facts):
            sys.exit(f"publish_figures: nothing was stored, because {problem}; run scripts/bench --db NEW_FILE, and give that --db here")
        node_version = subprocess.run(["node", "--version"], capture_output=True, text=True, check=True).stdout.lstrip("v").partition(".")[0]
        run = summarise(facts, node_version)
        for name, write in PASSAGES.items():
            try:
                write(run)
            except KeyError as missing:
                sys.exit(f"publish_figures: nothing was stored, because the passage '{name}' needs {missing}, which this run didn't measure")
        subprocess.run([ROOT / "scripts/pictures", "runtime", *([database] if database else [])], check=True)
    STORED_RUN.write_text(json.dumps(run | {"picture_sha256": picture_hash()}, indent=1, ensure_ascii=False) + "\n")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--store", action="store_true", help="replace the stored run")
    parser.add_argument("--db", type=Path, metavar="FILE", help="the database of that run (default: the one that scripts/bench writes)")
    arguments = parser.parse_args()
    if arguments.store:
        store(arguments.db)
    for path in PAGES:
        path.write_text(with_figures(path.read_text(), passages()))
