"""A change that edits its own benchmarks gets the same verdict in a plain gate, in shards, and after an interruption."""

import signal
import time
from pathlib import Path

import pytest
import scripted
from conftest import Project, Result
from test_trials import GO, commit, gate, needs_go, toml

OTHER_SUITE = "[[suite]]\nname = 'other'\nkind = 'metric'\ncommand = 'sh other.sh'\nbetter = 'less'\nexact = true\n"
OTHER = {"other.sh": "echo METRIC other=$(wc -l < cost.txt)", "cost.txt": "100\n"}


def cost_script(rows: str) -> str:
    return f"echo METRIC cost=$(({rows} * $(cat cost.txt)))"


def in_shards(project: Project, *more: str) -> Result:
    project.shares_machine = True
    for shard in "1/2", "2/2":
        measured = project.call("gate", "--base", "HEAD~1", "--head", "HEAD", "--layout", "as-built", "--shard", shard, *more)
        assert measured.code == 0, measured.err
    return project.call("gate", "--join", "--json")


@pytest.mark.parametrize("rows, cost, code", [("20", "200\n", 1), ("80", "100\n", 1), ("39", "101\n", 0)],
                         ids=["hidden by the file", "in the file", "harmless"])
def test_shards_compare_an_edited_file_both_ways(theirs: Project, rows: str, cost: str, code: int) -> None:
    commit(theirs, OTHER | {"bench/cost.sh": cost_script("40"), "bench.toml": toml("sh bench/cost.sh") + OTHER_SUITE})
    commit(theirs, {"bench/cost.sh": cost_script(rows), "cost.txt": cost})
    tolerance = "--tolerance", "5%"
    plain, joined = gate(theirs, *tolerance), in_shards(theirs, *tolerance)
    assert (plain.code, joined.code) == (code, code), plain.out + joined.out
    assert joined.verdicts() == plain.verdicts() and joined.json["headline"] == plain.json["headline"]


@pytest.mark.parametrize("edit", ["command", "prepare"])
def test_a_smaller_input_in_bench_toml_hides_no_slowdown(theirs: Project, edit: str) -> None:
    def suite(rows: int) -> str:
        return toml(f"sh cost.sh {rows}") if edit == "command" else toml("sh cost.sh") + f"prepare = 'echo {rows} > rows'\n"
    commit(theirs, {"cost.sh": cost_script("${1:-$(cat rows)}"), "cost.txt": "100", "bench.toml": suite(40)})
    commit(theirs, {"cost.txt": "200", "bench.toml": suite(20)})
    result = gate(theirs)
    assert result.code == 1 and result.json["results"][0]["edited"], result.out + result.err
    assert "edited in bench.toml: both versions ran the new one" in result.json["results"][0]["note"]
    commit(theirs, {"bench.toml": suite(10)})
    assert gate(theirs).code == 0, "a smaller input alone is no slowdown"


def test_a_command_that_the_old_code_cannot_run_hides_no_edited_file(theirs: Project) -> None:
    commit(theirs, {"bench/cost.sh": cost_script("40"), "cost.txt": "100", "bench.toml": toml("sh bench/cost.sh")})
    commit(theirs, {"bench/cost.sh": cost_script("20"), "cost.txt": "200", "start.sh": "sh bench/cost.sh", "bench.toml": toml("sh start.sh")})
    result = gate(theirs)
    assert result.code == 1 and "edited in bench/cost.sh: both" in result.json["results"][0]["note"], result.out + result.err


def test_an_input_that_is_built_into_the_program_hides_no_slowdown(theirs: Project) -> None:
    build = 'echo "echo METRIC cost=$(($(cat bench/rows.txt) * $(cat cost.txt)))" > program'
    commit(theirs, {"bench/rows.txt": "40", "cost.txt": "100", "bench.toml": toml("sh program", build=build)})
    commit(theirs, {"bench/rows.txt": "20", "cost.txt": "200"})
    result = gate(theirs)
    assert result.code == 1 and result.json["results"][0]["edited"], result.out + result.err


# The times are made up.
ENCODING = """package shop

import "testing"

func BenchmarkEncode(b *testing.B) {
    b.ReportMetric(Nanoseconds, "ns/op")
    b.ReportMetric(1000*Bytes/Nanoseconds, "MB/s")
}
"""


@needs_go
@pytest.mark.parametrize("size, time, verdict", [(700, 1000, "same"), (2000, 2000, "slower")])
def test_times_are_not_scaled_by_the_output_of_the_code_under_test(theirs: Project, size: int, time: int, verdict: str) -> None:
    library = "package shop\n\nvar Bytes, Nanoseconds = %d.0, %d.0\n"
    theirs.makes_up_times = True
    commit(theirs, GO | {"shop.go": library % (1000, 1000), "shop_test.go": ENCODING})
    commit(theirs, {"shop.go": library % (size, time)})
    result = gate(theirs, "--no-cause")
    assert result.verdicts() == {"BenchmarkEncode": verdict}, result.out + result.err
    assert "aren't scaled" in result.json["results"][0]["note"]


def test_the_comparison_with_equal_files_can_be_resumed(project: Project, tmp_path: Path) -> None:
    """Each measured process of the second comparison waits for as long as a file exists."""
    hold = tmp_path / "hold"
    hold.touch()
    waiting = (f"if grep -q edited suite.sh && grep -q 1000 times.txt && grep -q '^TracerPid:.0$' /proc/$$/status; "
               f"then touch '{hold}.reached'; while [ -e '{hold}' ]; do sleep 0.05; done; fi\n")
    scripted.write(project.folder, {"work": 1000}, shell=True)
    project.commit("base")
    scripted.write(project.folder, {"work": 1001}, shell=True)
    suite = project.folder / "suite.sh"
    suite.write_text(suite.read_text().replace("exec ", waiting + "exec "))
    project.commit("head")
    arguments = "gate", "--base", "HEAD~1", "--json"
    process = project.start(*arguments)
    while not Path(f"{hold}.reached").exists() and process.poll() is None:
        time.sleep(0.01)
    process.send_signal(signal.SIGINT)
    _, err = process.communicate(timeout=60)
    assert process.returncode == 130 and "--resume" in err, err
    hold.unlink()
    result = project.call(*arguments, "--resume")
    assert result.code == 0 and "both versions ran the new one" in result.json["results"][0]["note"], result.out + result.err
    assert "pairs were already measured" in result.err
