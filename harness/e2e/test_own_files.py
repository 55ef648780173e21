"""What swarmperf writes beside a stranger's sources is no change of them, and each version runs its own files."""

import json
import os
import sqlite3
import subprocess
import sys

import pytest
import scripted

FEW = ("--filter", "mix/1024", "--processes", "1", "--json")


def test_a_gate_after_a_run_judges_the_last_commit_and_not_the_store(project):
    del project.environment["SWARMPERF_DB"]  # beside bench.toml, where git sees it
    base = scripted.commit(project, {"first": 1000})
    head = scripted.commit(project, {"first": 1700})
    assert project.call("run", "--processes", "1").code == 0
    result = project.call("gate", "--json")
    assert result.code == 1, result.err
    assert (result.json["base"]["commit"], result.json["head"]["commit"]) == (base, head)
    assert "Building" not in project.call("gate", "--budget", "1s").err, "the work tree is still the same"
    with sqlite3.connect(project.folder / "swarmperf.db") as store:
        assert {dirty for (dirty,) in store.execute("SELECT dirty FROM build")} == {0}


def test_a_commit_is_that_of_what_was_measured(project, stranger):
    """An executable from elsewhere has none; one that was not built since another commit has none either."""
    def measured(suite):
        result = project.call("run", "--suite", f"'{suite}'", *FEW)
        assert result.code == 0, result.err
        with sqlite3.connect(project.db) as store:
            build = store.execute("SELECT commit_id FROM build JOIN session ON build.id = head ORDER BY session.id DESC").fetchone()[0]
        return build, [f["code"] for f in result.json["findings"]]

    inside = project.folder / "the suite"
    inside.write_bytes(stranger.read_bytes())
    inside.chmod(0o755)
    first = project.git("rev-parse", "HEAD")
    assert measured(stranger) == ("", [])
    assert measured("./the suite") == measured("./the suite") == (first, [])
    (project.folder / "README.md").write_text("What people read is in no program.\n")
    documented = project.commit("documentation")
    assert measured("./the suite") == (documented, [])
    (project.folder / "more.cpp").write_text("int more;\n")
    project.commit("second")
    assert measured("./the suite") == ("", ["W112"])
    inside.touch()
    assert measured("./the suite") == (project.git("rev-parse", "HEAD"), []), "built again, to the same bytes"


def test_a_program_that_was_built_before_the_commit_has_none(project):
    """Who commits and forgets to build would store the old program's time for the new commit."""
    project.write(**{"work.cpp": "int main() {}\n", ".gitignore": "work\n*.o\n*.d\n"})
    project.commit("a program")

    def measured():
        result = project.call("run", "--suite", "./work", "--kind", "command", "--processes", "1", "--json")
        assert result.code == 0, result.err
        return [f["text"] for f in result.json["findings"] if f["code"] == "W112"]

    subprocess.run("c++ -MMD -c work.cpp && c++ work.o -o work", shell=True, check=True, cwd=project.folder)
    assert measured() == []
    project.write(**{"work.cpp": "int main() { return 0; }\n"})
    project.commit("another program")
    later = (project.folder / "work").stat().st_mtime + 5
    os.utime(project.folder / "work.cpp", (later, later))
    assert len(measured()) == 1 and "work.cpp changed after this program was built" in measured()[0]


def test_a_build_beside_itself_is_told(project, stranger, tmp_path):
    """By tree or by bytes, wherever they lie; the same bytes with other arguments are two things to compare."""
    copy = tmp_path / "copy"
    copy.write_bytes(stranger.read_bytes())
    copy.chmod(0o755)
    base = scripted.commit(project, {"mix/1024": 1000})
    head = scripted.commit(project, {"mix/1024": 1001})
    project.git("commit", "-q", "--allow-empty", "-m", "nothing")
    cases = [(("--base", head, "--head", "HEAD"), True), (("--base", base, "--head", head), False),
             (("--base-suite", f"'{stranger}'", "--head-suite", str(copy)), True),
             (("--base-suite", f"'{stranger}' --v=0", "--head-suite", str(copy)), False)]
    for sides, is_one in cases:
        result = project.call("gate", *sides, "--filter", "mix/1024", "--budget", "1s", "--json")
        assert ("W111" in [f["code"] for f in result.json["findings"]]) == is_one, (sides, result.err)
        assert "a real change, but within the tolerance" not in result.json["results"][0]["note"] or not is_one


TIMED = """schema = 1
[build]
commands = [{commands}]
artefacts = [{artefacts}]
[[suite]]
name = "program"
kind = "command"
command = "{command}"
"""


def gate_of_two(project, old, new):
    """Commits the files of the old version, then those of the new one, and returns what gate says of the last commit."""
    for files in old, new:
        for name, text in files.items():
            path = project.folder / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        project.commit("a state")
    return project.call("gate", "--base", "HEAD~1", "--head", "HEAD", "--json", "-q")


def test_a_package_that_is_installed_from_the_checkout_is_that_of_each_version(project, tmp_path):
    """As pip install -e does it, a .pth file names the checkout. Each version has the package, whatever artefacts lists."""
    site = tmp_path / "lib/site-packages"
    site.mkdir(parents=True)
    (site / "project.pth").write_text(str(project.folder / "src"))
    (tmp_path / "start.py").write_text(f"import site, runpy, sys\nsite.addsitedir({str(site)!r})\nsys.argv = sys.argv[1:]\n"
                                       "runpy.run_path(sys.argv[0], run_name='__main__')\n")

    def files(size):
        toml = TIMED.format(commands='"true"', artefacts='"bench.py"', command=f"{sys.executable} {tmp_path}/start.py bench.py")
        return {"src/slug/__init__.py": f"SIZE = {size}\n", "bench.py": "import slug\nprint(f'METRIC size={slug.SIZE}')\n",
                "bench.toml": toml.replace('"command"', '"metric"') + 'better = "less"\nexact = true\n'}

    project.shares_machine = True
    result = gate_of_two(project, files(10), files(60))
    assert result.code == 1 and (result.json["results"][0]["base"], result.json["results"][0]["head"]) == (10, 60), result.err


def test_an_absolute_path_into_the_build_folder_leads_to_the_own_version(project):
    def files(number):
        return {"data.txt": f"METRIC size={number}\n", "print.sh": 'cat "$(cat place.txt)/data.txt"\n',
                "bench.toml": 'schema = 1\n[build]\ncommands = ["pwd > place.txt"]\n[[suite]]\nname = "size"\nkind = "metric"\n'
                              'command = "sh print.sh"\nbetter = "less"\nexact = true\n'}

    project.shares_machine = True
    result = gate_of_two(project, files(10), files(30))
    assert result.code == 1 and (result.json["results"][0]["base"], result.json["results"][0]["head"]) == (10, 30), result.err
    project.write(**files(90))
    result = project.call("gate", "--base", "HEAD", "--json")
    assert result.code == 1 and result.err.count("Building") == 1, "the project is known to need separate folders"


LIBTOOL = """#! /bin/sh
# prog - temporary wrapper script for .libs/prog
# Generated by libtool
LD_LIBRARY_PATH=\\"$PWD/.libs:\\$LD_LIBRARY_PATH\\"
export LD_LIBRARY_PATH
exec $PWD/.libs/prog \\"\\$@\\"
"""


def test_a_script_of_libtool_starts_the_library_of_its_version(project):
    def files(milliseconds):
        return {"wait.c": f"int wait_us(void) {{ return {milliseconds * 1000}; }}\n",
                "main.c": "#include <unistd.h>\nint wait_us(void);\nint main(void) { return usleep(wait_us()); }\n",
                "build.sh": "mkdir -p .libs\ncc -shared -fPIC wait.c -o .libs/libwait.so\ncc main.c -L.libs -lwait -o .libs/prog\n"
                            f"printf '%s' \"{LIBTOOL}\" > prog\nchmod +x prog\n",
                "bench.toml": TIMED.format(commands='"sh build.sh"', artefacts='"prog"', command="./prog")}

    result = gate_of_two(project, files(10), files(40))
    assert result.code == 1 and result.json["results"][0]["ratio"] > 2, result.err


def test_both_versions_are_looked_at_before_their_layouts_are_linked(project):
    def files(work):
        return {"work.c": f"#include <stdio.h>\n#include <unistd.h>\nint main(void) {{ {work} return usleep(10000); }}\n", "data.txt": "committed\n",
                "bench.toml": TIMED.format(commands='"make work"', artefacts='"work"', command="./work")}

    for work in "", f'if (!fopen("{project.folder}/data.txt", "r")) return 1;':
        project.write(**files(work))
        project.commit("a state")
    project.write(**{"data.txt": "changed\n"})
    result = project.call("gate", "--base", "HEAD~1", "--head", "HEAD", "--json", "-q")
    assert result.code == 2 and "it read data.txt from your checkout" in result.err, result.err


def test_a_changed_script_of_npm_takes_effect_although_the_suite_starts_node_itself(project):
    def files(script, options=""):
        return {"package.json": json.dumps({"scripts": {"bench": script}}), ".npmrc": f"node-options={options}\n",
                "print.mjs": "console.log(`METRIC n=${Number(process.env.N ?? 1) + Error.stackTraceLimit}`);\n",
                "bench.toml": 'schema = 1\n[[suite]]\nname = "n"\nkind = "metric"\ncommand = "node print.mjs"\nbetter = "less"\nexact = true\n'}

    project.shares_machine = True
    result = gate_of_two(project, files("node print.mjs"), files("N=5 node print.mjs", "--stack-trace-limit=20"))
    assert (result.json["results"][0]["base"], result.json["results"][0]["head"]) == (11, 25), result.err
    result = gate_of_two(project, files("node print.mjs"), files("export N=5; node print.mjs"))
    assert result.code == 3 and 'command = "npm run bench"' in result.err
