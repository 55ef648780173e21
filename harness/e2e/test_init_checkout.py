"""Tests that what `init` writes works in a clean checkout, and that it takes the project's own scripts as they are."""
import json
import tomllib

import pytest
from test_init import add, config_of
from test_init_languages import needs
from test_init_tools import install_scripts
from test_starting_suites import gate

pytestmark = pytest.mark.extended


def init(project, *options, folder=None):
    result = project.call("init", "--no-ci", *options, folder=folder)
    assert result.code == 0, result.out + result.err
    project.commit("measure")
    return tomllib.loads(config_of(folder or project.folder))


def test_ignored_data_that_a_benchmark_uses_is_named(theirs):
    add(theirs, {".gitignore": "corpus\nunused\n*.bin\n", "corpus/a.txt": "abc", "unused/b.txt": "", "inputs/README": "", "inputs/c.bin": "d",
                 "speed.sh": 'echo "METRIC used_bytes=$(cat corpus/*.txt inputs/*.bin | wc -c)"\n'})
    assert init(theirs, "--suite", "sh speed.sh")["build"] == {"data": ["corpus", "inputs/c.bin"]}


def test_ignored_code_is_not_data(theirs):
    """Both versions would get the same copy of it, so a change of its source would pass."""
    add(theirs, {".gitignore": "out\n", "out/speed.sh": "echo METRIC used_bytes=1\n", "speed.sh": ". out/speed.sh\n"})
    result = theirs.call("init", "--no-ci", "--suite", "sh speed.sh")
    assert result.code == 6 and "not in a clean checkout" in result.err and "data" not in config_of(theirs.folder), result.out + result.err


@needs("go")
def test_go_generates_the_sources_that_git_ignores(theirs):
    add(theirs, {"go.mod": "module x\n\ngo 1.18\n", ".gitignore": "size.go\n", "size.txt": "package x\n\nconst size = 1\n",
                 "size.go": "package x\n\nconst size = 1\n", "x.go": "package x\n\n//go:generate cp size.txt size.go\n",
                 "x_test.go": 'package x\n\nimport "testing"\n\nfunc BenchmarkX(b *testing.B) { b.SetBytes(size) }\n'})
    assert init(theirs)["build"]["commands"][0] == "go generate ./..."


@needs("node", "npm")
def test_a_member_of_a_workspace_gets_its_siblings_built(theirs):
    theirs.environment["npm_config_offline"] = "true"
    add(theirs, {"package.json": '{"workspaces": ["packages/*"]}', ".gitignore": "node_modules\nbuilt.js\n",
                 "packages/core/package.json": '{"name": "core", "version": "1.0.0", "main": "built.js", "scripts": {"build": "cp source.js built.js"}}',
                 "packages/core/source.js": "module.exports = 100;\n",
                 "packages/app/package.json": '{"name": "app", "dependencies": {"core": "1.0.0"}}',
                 "packages/app/speed.js": 'console.log("METRIC used_bytes=" + require("core"));\n'})
    app = theirs.folder / "packages/app"
    init(theirs, "--suite", "node speed.js", folder=app)
    add(theirs, {"packages/core/source.js": "module.exports = 300;\n"})
    theirs.shares_machine = True
    result = theirs.call("gate", "--base", "HEAD~", folder=app)
    assert result.code == 1, result.out + result.err


@needs("node")
def test_vitest_gets_the_options_of_the_script_but_saves_no_results(theirs):
    calls = install_scripts(theirs, npm="true", vitest="exit 1")
    add(theirs, {"package.json": json.dumps({"scripts": {"bench": "vitest bench --config conf/v.mjs --run --outputJson saved.json"},
                                             "devDependencies": {"vitest": "3"}}), "sum.bench.js": ""})
    theirs.call("init", "--no-ci")
    first = next(line for line in calls.read_text().splitlines() if line.startswith("vitest"))
    assert "--config conf/v.mjs" in first and "saved.json" not in first and first.count("--run") == 1


@pytest.mark.parametrize("change", [{"patch.txt": "300"}, {"patch.js": "300"}], ids=["file", "source"])
def test_a_patch_of_one_version_does_not_stay_in_node_modules(theirs, change):
    """The installer trusts what it finds, as Yarn does, and the project's script then writes into the package."""
    add(theirs, {"bench.toml": 'schema = 1\n[build]\ncommands = ["sh install.sh"]\n[[suite]]\nname = "size"\nkind = "metric"\nbetter = "less"\n'
                 'command = "sh speed.sh"\n', "speed.sh": 'echo "METRIC cost=$(cat node_modules/a/cost)"\n',
                 "install.sh": "[ -d node_modules ] || { mkdir -p node_modules/a; echo 100 > node_modules/a/cost\n"
                 "touch -d 2020-01-01 node_modules/a/cost node_modules/.yarn-integrity; }\n"
                 "for patch in patch.*; do [ ! -e $patch ] || cp $patch node_modules/a/cost; done\n"})
    add(theirs, change)
    result = gate(theirs)
    assert result.code == 1, result.out + result.err


def test_a_build_that_fails_without_its_submodule_says_how_to_fetch_it(theirs):
    add(theirs, {"CMakeLists.txt": "cmake_minimum_required(VERSION 3.16)\nproject(x NONE)\nadd_subdirectory(lib)\n",
                 ".gitmodules": '[submodule "lib"]\npath = lib\nurl = ../lib\n'})
    assert "git submodule update" not in theirs.call("init", "--no-ci").err
    theirs.git("update-index", "--add", "--cacheinfo", f"160000,{'1' * 40},lib")
    result = theirs.call("init", "--no-ci")
    assert result.code == 6 and "git submodule update --init" in result.err, result.out + result.err
