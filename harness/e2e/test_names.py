"""Tests user-supplied names: benchmarks that look like options or patterns, and commits that get another label later."""
import scripted


def test_a_name_may_begin_like_an_option(project):
    result = project.call("accept", "--limit", "5%", "--reason", "bounds checks", "--owner", "Ann", "--json", "--", "--json", "!!x")
    assert [entry["benchmarks"] for entry in result.json["results"]] == ["--json", "!!x"], result.err
    assert "swarmperf bisect -- --json GOOD" in project.call("bisect", "--", "--json").err


def test_a_session_keeps_its_own_labels_for_commits(project):
    """The uncommitted work tree and the commit that is made from it share one build."""
    first = scripted.commit(project, {"work": 1000})
    scripted.write(project.folder, {"work": 2000})
    assert project.call("gate", "--base", "HEAD").code == 1
    slower = project.commit("slower")
    project.git("tag", "v2")
    output = project.call("gate", "--base", "HEAD~1", "--head", "v2").out
    assert f"swarmperf profile work --base {first[:10]} --head v2\n" in output, output
    rows = project.call("log", "--json").json["results"]
    gates = [(r["head"]["label"], r["head"]["commit"], r["head"]["dirty"]) for r in rows if r["kind"] == "gate"]
    assert gates == [("work tree", first, True), ("v2", slower, False)]


def test_both_spellings_of_an_accent_name_one_benchmark(project):
    scripted.commit(project, {"caf\u00e9": 1000})
    scripted.commit(project, {"cafe\u0301": 2000})
    assert project.call("gate", "--base", "HEAD~1", "--json").verdicts() == {"caf\u00e9": "slower"}


def test_log_shortens_a_label_between_two_letters(project):
    (project.folder / "a.csv").write_text("benchmark,value\nparse,1\n")
    assert project.call("import", "a.csv", "--label", "新しいパーサーを使った二回目のビルド 2").code == 0
    assert "...ーを使った二回目のビルド 2" in project.call("log").out
