"""Tests that swarmperf's memory doesn't grow with a log or a file. Each test caps the address space, far below the size of its input."""
import resource

import pytest
import scripted

CAP_BYTES = 400 << 20


def capped(project, *arguments, cap=CAP_BYTES):
    """Returns the exit code and all output."""
    project.environment["MALLOC_ARENA_MAX"] = "1"  # Each thread's arena would reserve 64 MiB.
    process = project.start(*arguments, preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_AS, (cap, cap)))
    out, err = process.communicate()
    return process.returncode, out + err


@pytest.mark.parametrize("filler", ["yes 'a line of a long log'", "cat /dev/zero"], ids=["lines", "one line"])
def test_the_first_error_of_a_long_build_log_is_shown(project, filler):
    scripted.commit(project, {"work": 1000})
    project.write(bench_dot_toml=(project.folder / "bench.toml").read_text().replace('["true"]', '["sh build.sh"]'),
                  build_dot_sh=f"{filler} | head -c 100M; printf '\\nshop.c:1: error: bad\\n'; {filler} | head -c 100M; printf '\\nthe end\\n'; exit 1")
    code, printed = capped(project, "gate", "--base", "HEAD")
    assert code == 6 and "shop.c:1: error: bad" in printed and "the end" in printed, printed
    assert max(log.stat().st_size for log in (project.folder.parent / "cache").rglob("*.log")) < 10 << 20


@pytest.mark.parametrize("name, command", [("bench.toml", "list"), ("bench.toml", "try"), ("baselines/targets.toml", "targets")])
def test_a_file_of_settings_is_refused_before_it_is_read(project, name, command):
    scripted.commit(project, {"work": 1000})
    assert project.call("run", "--processes", "1").code == 0
    (project.folder / "baselines").mkdir(exist_ok=True)
    project.has_made_up_numbers = lambda: True  # It would read bench.toml.
    with (project.folder / name).open("ab") as file:
        file.truncate(3 << 30)
    code, printed = capped(project, command)
    assert code == 2 and f"{name}: the file is larger than the limit of 256 MiB" in printed, printed


@pytest.mark.parametrize("command", [["gate", "--base", "HEAD"], ["run"]], ids=["gate", "run"])
def test_a_result_file_is_refused_before_it_is_read(project, command):
    scripted.write(project.folder, {"work": 1000}, shell=True)
    project.commit("a suite")
    suite = project.folder / "suite.sh"
    suite.write_text(suite.read_text().replace("\nexec ", '\nexec truncate -s 3G "$out" #'))
    code, printed = capped(project, *command)
    assert code == 5 and "64 MiB" in printed, printed


def test_the_input_of_a_command_is_hashed_in_pieces(theirs):
    with (theirs.folder.parent / "input").open("wb") as opened:
        opened.truncate(CAP_BYTES)
    code, printed = capped(theirs, "run", "true ../input", "--processes", "1")
    assert code == 0, printed
