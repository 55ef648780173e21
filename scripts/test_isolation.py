"""Tests that the caller's variables and settings don't reach a test."""
import os
import subprocess
import sys

from isolation import ROOT, isolated_environment

CALLERS = {"CI": "true", "GITHUB_STEP_SUMMARY": "summary", "CI_MERGE_REQUEST_DIFF_BASE_SHA": "0", "CHANGE_TARGET": "main", "GIT_AUTHOR_NAME": "caller",
           "SWARMPERF_DB": "theirs.db", "CXXFLAGS": "-O0", "UPDATE_GOLDEN": "1", "https_proxy": "http://127.0.0.1:9"}


def test_this_test_is_isolated(tmp_path):
    assert not (CALLERS.keys() - {"https_proxy"}) & os.environ.keys()  # A run with weekly tests keeps the proxy.
    assert set(subprocess.check_output(["git", "config", "--list", "--name-only"], cwd=tmp_path, text=True).split()) == {"safe.directory"}


def test_pytest_isolates_tests_if_it_is_started_by_hand(tmp_path):
    (tmp_path / ".gitconfig").write_text("[commit]\n\tgpgsign = true\n")
    result = subprocess.run([sys.executable, "-m", "pytest", "-p", "no:cacheprovider", f"{__file__}::test_this_test_is_isolated"], cwd=ROOT,
                            env=os.environ | CALLERS | {"HOME": str(tmp_path)}, capture_output=True, text=True)
    assert result.returncode == 0, result.stdout


def test_only_online_tests_get_the_way_to_the_registries(tmp_path):
    (tmp_path / ".npmrc").write_text("fund=false\n")
    caller = CALLERS | {"HOME": str(tmp_path), "PATH": "/bin"}
    offline, online = isolated_environment(caller, tmp_path / "offline"), isolated_environment(caller, tmp_path / "online", is_online=True)
    assert not CALLERS.keys() & offline.keys() and offline["npm_config_offline"] == "true" and not (tmp_path / "offline/.npmrc").exists()
    assert CALLERS.keys() & online.keys() == {"https_proxy"} and "npm_config_offline" not in online and (tmp_path / "online/.npmrc").exists()
    assert (offline["PATH"], offline["RUSTUP_HOME"]) == ("/bin", str(tmp_path / ".rustup"))


def test_the_real_python_comes_before_its_shim(tmp_path):
    shim = tmp_path / "shims/python3"
    shim.parent.mkdir()
    shim.write_text("#!/bin/sh\necho /versions/3/bin/python3\n")
    shim.chmod(0o755)
    environment = isolated_environment({"PATH": f"/first:{shim.parent}:/bin"}, tmp_path / "home")
    assert environment["PATH"] == f"/first:/versions/3/bin:{shim.parent}:/bin"
