"""The old way to write a report still writes one, by the program; and figures are drawn of every kind of database."""
import json
import os
import sqlite3
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest

from reports import __main__ as reports
from reports import demo, figures

ROOT = Path(__file__).resolve().parent.parent
FOLDER = tempfile.gettempdir()


def call(*arguments):
    """From the folder of another project, because this one has targets."""
    return subprocess.run([sys.executable, "-m", "reports", *map(str, arguments)], cwd=FOLDER, env={**os.environ, "PYTHONPATH": str(ROOT)},
                          capture_output=True, text=True)


def test_it_writes_what_the_program_writes(store, tmp_path):
    store.run(store.session("run"), "core/x", 1e-6)
    store.close()
    out = tmp_path / "report.html"
    done = call("--db", store.path, "--out", out, "--session", 1)
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "") and "core/x" in out.read_text()
    assert call("--db", store.path, "--out", tmp_path / "report.md", "--markdown").returncode == 0
    assert (tmp_path / "report.md").read_text().startswith("# 1 benchmark measured\n")
    assert call("--db", store.path, "--out", out, "--session", "77").returncode == 2
    assert call("--db", tmp_path / "nowhere.db", "--out", out).returncode == 7
    assert call("--out", out).returncode == 2 and call("--index", tmp_path).returncode == 0


@pytest.mark.parametrize("make, kinds", [(lambda path: demo.history(path, 3, 30, 6), {"history"}), (demo.gate, {"pairs", "runs", "growth", "peers", "history"})])
def test_figures(tmp_path, make, kinds):
    make(tmp_path / "store.db")
    with sqlite3.connect(tmp_path / "store.db") as store:  # Each figure takes half a second, and these only repeat others.
        store.execute("DELETE FROM verdict WHERE verdict = 'same'")
    folder = tmp_path / "figures"
    done = subprocess.run([reports.program(), "report", "--db", tmp_path / "store.db", "--figures", folder, "--json"], capture_output=True, text=True)
    assert done.returncode == 0 and json.loads(done.stdout)["figures"] == str(folder), done.stderr
    made = {file.name.partition("-")[0].partition(".")[0] for file in folder.iterdir()}
    assert made == kinds and len(list(folder.glob("*.pdf"))) == len(list(folder.glob("*.svg")))


def test_the_report_of_this_repository_answers_its_questions_and_draws_every_chart(tmp_path):
    demo.runtime(tmp_path / "store.db")
    out = tmp_path / "report.html"
    done = subprocess.run([reports.program(), "report", "--db", tmp_path / "store.db", "--out", out], cwd=ROOT, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    facts = json.loads(out.read_text().partition('id="facts">')[2].partition("</script>")[0])
    assert not facts.get("notes")
    assert [answer["question"] for answer in facts["answers"]] == ["Must-haves", "Ahead of Eigen?", "Ahead of OpenBLAS?", "Scales to 50 agents?"]
    assert facts["answers"][3]["answer"] == "Yes"
    assert len({chart["category"] for chart in facts["charts"]}) == 8
    for chart in facts["charts"]:
        drawn = [row["bars"] for row in chart.get("rows", [])] + [line["points"] for line in chart.get("lines", [])]
        assert drawn and all(drawn), chart["title"]


def test_names_are_no_formulas(tmp_path):
    line = {"name": r"$\a$", "points": [[1, 1, "1 /s", 100], [2, 2, "2 /s", 100]]}
    assert figures.main({"growth": [{"title": r"$\a$", "what": "items a second", "lines": [line]}]}, tmp_path) == 1


def test_values_are_read_as_the_page_reads_them():
    assert figures.values_of({"values": [543, 1, None, -4]}) == [543, 544, None, 540]
    assert figures.scaled({"decimals": 2}, [543]) == [5.43]
