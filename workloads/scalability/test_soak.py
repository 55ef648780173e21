"""A soak keeps its alerts and metrics in SOAK_FOLDER, or says that it could not, and tells who was at work from who answered."""
import contextlib
import json
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

SUITE = Path(__file__).resolve().parents[2] / "build/release/suite"
ALWAYS = [{"gauge": "coordination_latency_ns", "above": 0}]  # an alert with the first sample


def soak(folder: Path) -> dict:
    (folder / "rules.json").write_text(json.dumps(ALWAYS))
    out = folder / "out.json"
    subprocess.run([SUITE, "--benchmark_filter=^scalability/soak$", "--iterations=1", "--batches=1", f"--benchmark_out={out}"],
                   env=os.environ | {"SOAK_FOLDER": str(folder)}, capture_output=True)
    (row,) = json.loads(out.read_text())["benchmarks"]
    return row


def test_alerts_and_metrics_are_in_the_folder(tmp_path):
    assert "error_message" not in soak(tmp_path)
    assert json.loads((tmp_path / "alerts.jsonl").read_text().splitlines()[0])["turn"] == "begun"
    assert "swarm_alert" in (tmp_path / "metrics.prom").read_text()


def dangling(rules: Path):
    rules.symlink_to("/none/rules.json")


def of_another_gauge(rules: Path):
    rules.write_text(json.dumps([{"gauge": "memory_share", "above": 0.5}]))


@pytest.mark.parametrize("spoil, part", [(dangling, "cannot be read"), (of_another_gauge, "no gauge 'memory_share'")])
def test_rules_that_could_not_speak_are_refused(spoil, part, tmp_path):
    spoil(tmp_path / "rules.json")
    done = subprocess.run([SUITE, "--benchmark_filter=^scalability/soak$", "--iterations=1", "--batches=1"],
                          env=os.environ | {"SOAK_FOLDER": str(tmp_path)}, capture_output=True, text=True)
    assert done.returncode == 2 and part in done.stderr


def test_agents_that_fail_are_started_again_and_answer(tmp_path):
    assert soak(tmp_path)["answering"] == 50


def no_room_for_alerts(folder: Path):
    (folder / "alerts.jsonl").symlink_to("/dev/full")


def no_file_for_metrics(folder: Path):
    (folder / "metrics.prom").mkdir()


@pytest.mark.parametrize("spoil", [no_room_for_alerts, no_file_for_metrics])
def test_what_cannot_be_written_fails_the_soak(spoil, tmp_path):
    spoil(tmp_path)
    assert "could not be written to" in soak(tmp_path).get("error_message", "")


def test_the_study_of_availability_sees_a_stall_on_both_platforms(tmp_path):
    """Both soaks are stopped for 0.8 s after each second, so the requests of 0.3 s get no answer within 500 ms, however fast the machine is."""
    study = subprocess.Popen([sys.executable, SUITE.parents[2] / "ci/studies/availability.py", "--minutes=0.06", "--json", tmp_path / "out.json"],
                             stdout=subprocess.PIPE, text=True, start_new_session=True)
    while study.poll() is None:  # Stalls keep coming, so that one falls into the load, however long the start takes.
        time.sleep(1)
        with contextlib.suppress(ProcessLookupError):
            os.killpg(study.pid, signal.SIGSTOP)
            time.sleep(0.8)
            os.killpg(study.pid, signal.SIGCONT)
    assert study.returncode == 1 and "a day wasn't run" in study.stdout.read()
    for figures in json.loads((tmp_path / "out.json").read_text())["platforms"].values():
        assert figures["available"] <= figures["answered_in_time"] < 0.99


def test_the_study_of_availability_reports_a_batch_and_not_a_statistic(tmp_path):
    """The suite's last row is the batches' spread, which is near 0. The agents of a row that counts have all answered."""
    sys.path.insert(0, str(SUITE.parents[2] / "ci/studies"))
    from availability import run_soaks
    assert {platform: (result["problem"], result["answering"]) for platform, result in run_soaks(0.03).items()} == {"native": ("", 50), "Node": ("", 50)}
