"""Tests suites with kind = "metric": programs that print their own numbers, in any unit."""

import pytest

BENCH_TOML = """schema = 1
[build]
commands = ["true"]
artefacts = ["train.sh"]
[[suite]]
name = "train"
kind = "metric"
command = "sh train.sh"
"""


@pytest.fixture
def trained(theirs):
    theirs.shares_machine = True
    theirs.write(bench_dot_toml=BENCH_TOML, train_dot_sh="echo METRIC loss=2.5\n")
    theirs.commit("a loss of 2.5")
    return theirs


def test_a_suite_may_be_newer_than_bench_toml(trained):
    """This happens if the project had no benchmark when init wrote the file."""
    trained.write(bench_dot_toml="schema = 1\n")
    base = trained.commit("nothing to measure yet")
    trained.write(bench_dot_toml=BENCH_TOML + 'better = "less"\nexact = true\n', train_dot_sh="echo METRIC loss=3\n")
    trained.commit("a suite, and a higher loss")
    gate = trained.call("gate", "--base", base, "--json", "-q")
    assert gate.code == 1 and gate.verdicts() == {"train": "slower"}, gate.out + gate.err
    assert "P401" in [finding["code"] for finding in gate.json["findings"]]


def test_a_metric_without_a_direction_is_stored_but_not_judged(trained):
    run = trained.call("run", "-q")
    assert run.code == 0 and "2.500" in run.out, run.out + run.err
    trained.write(train_dot_sh="echo METRIC loss=2\n")
    judged = trained.call("ab", "HEAD", "-q")
    assert judged.code == 2 and 'better = "less" or better = "more"' in judged.err
    misplaced = trained.call("ab", "HEAD", "--better", "more", "-q")
    assert misplaced.code == 2 and "write better =" in misplaced.err
    typed = trained.call("ab", "--kind", "metric", "-q", "sh train.sh", "sh ./train.sh")
    assert typed.code == 2 and "--better less" in typed.err
    typed = trained.call("ab", "--kind", "metric", "--better", "less", "-q", "sh train.sh", "sh ./train.sh")
    assert typed.code == 0 and "2.000" in typed.out, typed.out + typed.err


def test_an_exact_number_needs_one_run_of_each_version(trained):
    trained.write(bench_dot_toml=BENCH_TOML + 'better = "less"\nexact = true\n')
    trained.commit("less is better")
    trained.write(train_dot_sh="echo METRIC loss=2\n")
    answer = trained.call("ab", "HEAD", "--json", "-q")
    assert answer.code == 0, answer.err
    (row,) = answer.json["results"]
    assert (row["benchmark"], row["verdict"], row["pairs"], row["base"], row["head"]) == ("train", "faster", 1, 2.5, 2)
    assert trained.call("gate", "--base", "HEAD", "-q").code == 0
    kept = trained.call("try", "--idea", "a better start", "-q")
    assert kept.code == 0 and kept.out.startswith("kept     train's loss is 20 % lower than in the best version so far"), kept.out + kept.err
    trained.write(train_dot_sh="echo METRIC loss=2.25\n")
    assert trained.call("try", "-q").out == "dropped  train's loss is 12 % higher [12.5, 12.5]\n"


def test_try_handles_an_unchanged_metric_and_an_increase_from_zero(trained):
    trained.write(bench_dot_toml=BENCH_TOML + 'better = "less"\nexact = true\n', train_dot_sh="echo METRIC errors=0\n")
    trained.commit("no errors")
    trained.write(train_dot_sh="echo METRIC errors=0; true\n")
    assert trained.call("try", "-q").out == "dropped  no difference: train's errors is the same\n"
    trained.write(train_dot_sh="echo METRIC errors=5\n")
    answer = trained.call("try", "--json", "-q")
    assert answer.code == 1 and answer.json["change"] is None, answer.out + answer.err
    trained.write(train_dot_sh="echo METRIC errors=6\n")
    assert trained.call("try", "-q").out == "dropped  train's errors is higher\n"


def test_each_metric_has_its_own_direction(trained):
    trained.write(bench_dot_toml=BENCH_TOML + 'exact = true\nbetter = { loss = "less", speed = "more" }\n',
                  train_dot_sh="echo METRIC loss=2.5; echo METRIC speed=100; echo METRIC hits=3\n")
    trained.commit("two numbers")
    trained.write(train_dot_sh="echo METRIC loss=2.5; echo METRIC speed=50\n")
    answer = trained.call("gate", "--base", "HEAD", "--json", "-q")
    assert answer.code == 1, answer.err
    assert answer.verdicts() == {"train/loss": "same", "train/speed": "slower"}
    trained.write(train_dot_sh="echo METRIC loss=nan; echo METRIC speed=50\n")
    failed = trained.call("gate", "--base", "HEAD", "--json", "-q")
    assert failed.verdicts()["train/loss"] == "failed" and "loss is nan, which isn't a finite number" in failed.out


def test_an_idea_must_not_make_another_number_worse(trained):
    trained.write(bench_dot_toml=BENCH_TOML + 'exact = true\nbetter = { loss = "less", speed = "more" }\n'
                                              '[[override]]\nbenchmarks = "train/speed"\ntolerance = "5%"\n',
                  train_dot_sh="echo METRIC loss=2.5; echo METRIC speed=100\n")
    trained.commit("two numbers")
    trained.write(train_dot_sh="echo METRIC loss=2; echo METRIC speed=50\n")
    assert trained.call("try", "--filter", "loss", "-q").out == ("dropped  it makes train/speed worse: train/speed is 2.0 times lower\n"
                                                                 "also     train/loss is 20 % lower\n")
    trained.write(train_dot_sh="echo METRIC loss=1; echo METRIC speed=50\n")
    answer = trained.call("try", "--filter", "loss", "--json", "-q").json
    assert (answer["benchmark"], answer["also"]) == ("train/loss", [{"benchmark": "train/speed", "change": 0.5}])
    trained.write(train_dot_sh="echo METRIC loss=2; echo METRIC speed=97\n")
    kept = trained.call("try", "--filter", "train", "-q")
    assert kept.code == 0, kept.out + kept.err
    assert kept.out == ("kept     train/loss is 20 % lower than in the best version so far [20.0, 20.0]\n"
                        "also     train/speed is 3.0 % lower, which is within its tolerance\n")


def test_the_tolerance_in_bench_toml_applies_to_exact_metrics(trained):
    exact = BENCH_TOML + 'better = "less"\nexact = true\nunit = "%"\n'
    for rules, code in ("", 1), ('[gate]\ntolerance = "5%"\n', 0):
        trained.write(bench_dot_toml=exact + rules, train_dot_sh="echo METRIC errors=93.5\n")
        trained.commit("the rules")
        trained.write(train_dot_sh="echo METRIC errors=95\n")
        gate = trained.call("gate", "--base", "HEAD", "-q", "--markdown", "../comment.md")
        assert gate.code == code and "93.5 %" in gate.out, gate.out + gate.err
        comment = (trained.folder.parent / "comment.md").read_text()
        assert "the number is exact" in comment and "second session" not in comment


def test_a_corrected_direction_or_unit_gets_advice_that_works(trained):
    exact = BENCH_TOML + "exact = true\n"
    trained.write(bench_dot_toml=exact + 'better = "less"\n')
    assert trained.call("run", "-q").code == 0
    for correction in 'better = "more"\n', 'better = "less"\nunit = "%"\n':
        trained.write(bench_dot_toml=exact + correction)
        refused = trained.call("run", "-q")
        assert refused.code == 2 and "Give the suite another name in bench.toml" in refused.err, refused.out + refused.err
    trained.write(bench_dot_toml=exact.replace('"train"', '"accuracy"') + 'better = "more"\nunit = "%"\n')
    renamed = trained.call("run", "-q")
    assert renamed.code == 0 and "2.5 %" in renamed.out, renamed.out + renamed.err


def test_export_warns_that_it_omits_ideas(trained):
    trained.write(bench_dot_toml=BENCH_TOML + 'better = "less"\nexact = true\n')
    trained.commit("less is better")
    assert trained.call("run", "-q").code == 0 and trained.call("export", "--all").err == ""
    trained.write(train_dot_sh="echo METRIC loss=2.5; true\n")
    trained.call("try", "-q")
    exported = trained.call("export", "--all")
    assert exported.code == 0 and "leaves out 1 idea" in exported.err and "swarmperf db copy" in exported.err, exported.err


def test_init_detects_a_script_that_prints_metrics(theirs):
    theirs.write(train_dot_sh="echo METRIC loss=2.5\n")
    theirs.commit("a script")
    result = theirs.call("init", "--suite", "sh train.sh")
    assert result.code == 0, result.err
    written = (theirs.folder / "bench.toml").read_text()
    assert 'kind = "metric"' in written and '# better = "less"' in written
    assert "set `better` for loss" in result.out


def test_init_infers_the_direction_from_common_names(theirs):
    theirs.write(speed_dot_sh="echo METRIC tables_per_second=208\n", both_dot_sh="echo METRIC loss=2.5; echo METRIC peak_bytes=9\n")
    theirs.commit("two scripts")
    one = theirs.call("init", "--no-ci", "--suite", "sh speed.sh")
    assert one.code == 0 and "more tables_per_second is better" in one.out and "set `better`" not in one.out, one.err
    assert '\nbetter = "more"\n' in (theirs.folder / "bench.toml").read_text()
    both = theirs.call("init", "--no-ci", "--force", "--suite", "sh both.sh")
    assert both.code == 0 and "set `better` for loss to" in both.out, both.err
    written = (theirs.folder / "bench.toml").read_text()
    assert '\nbetter = { "peak_bytes" = "less" }\n' in written and '"bench.toml"' not in written
    assert [row["benchmark"] for row in theirs.call("list", "--json").json["results"]] == ["both/peak_bytes"]


@pytest.mark.parametrize("command", ["sh speed.sh", "npm run speed"])
def test_init_keeps_the_existing_suite_name(theirs, command):
    theirs.write(speed_dot_sh="echo METRIC tables_per_second=208\n", speed_dot_txt="METRIC tables_per_second=208\n",
                 package_dot_json='{"scripts": {"speed": "cat speed.txt"}}',
                 bench_dot_toml=f'schema = 1\n[[suite]]\nname = "sh"\nkind = "metric"\ncommand = "{command}"\n')
    theirs.commit("a script")
    result = theirs.call("init", "--no-ci", "--force", "--suite", command)
    assert result.code == 0 and '\nname = "sh"\n' in (theirs.folder / "bench.toml").read_text(), result.err
