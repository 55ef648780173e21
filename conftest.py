"""Isolates every Python test from its caller, also if pytest is started by hand. Selects the tests of a tier, and records what each costs."""
import json
import os
import shutil
import time
from pathlib import Path
from unittest import mock

import pytest
from isolation import isolated_environment
from tiers import OUT_OF_TIME, ROOT, Selection, group_of

DEADLINE = pytest.StashKey[float | None]()
shared_fixtures_cpu_s: dict[str, float] = {}  # This maps the name of each fixture that tests share to the processor time of its setup.


def pytest_addoption(parser):
    parser.addoption("--selection", help="the file in which scripts/run_tests.py describes the tests to run")


def id_of(item):
    return item.nodeid.replace(str(ROOT), "")  # A parameter may be a path.


def pytest_collection_modifyitems(config, items):
    for item in items:
        item.user_properties.append(("id", id_of(item)))
    if file := config.getoption("selection"):
        choice = json.loads(Path(file).read_text())
        selection = Selection(**choice["selection"])
        is_second_try = config.getoption("lf", False)
        config.stash[DEADLINE] = None if is_second_try else selection.deadline
        items[:] = [item for item in items if group_of(id_of(item)).name == choice["group"]
                    and selection.includes(id_of(item), bool(item.get_closest_marker("extended")), bool(item.get_closest_marker("weekly")))]


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item):
    deadline = item.config.stash.get(DEADLINE, None)
    if deadline is not None and time.time() > deadline:
        pytest.skip(OUT_OF_TIME)


@pytest.fixture(scope="session", autouse=True)
def isolate_from_caller(request, tmp_path_factory):
    is_online = os.environ.get("FORMS_NEWEST") == "1" or any(item.get_closest_marker("weekly") for item in request.session.items)
    environment = isolated_environment(os.environ, tmp_path_factory.mktemp("home"), is_online)
    with mock.patch.dict(os.environ, environment, clear=True):
        yield


@pytest.fixture
def tmp_path(tmp_path, request):
    """scripts/test keeps the tests' files in memory, where all of them together would take 9 GB. It deletes them in the end anyway."""
    yield tmp_path
    if request.config.getoption("selection"):
        shutil.rmtree(tmp_path, ignore_errors=True)
        tmp_path.mkdir(exist_ok=True)  # Otherwise, pytest would give the same path to another test.


def processor_seconds():
    return sum(os.times()[:4])  # This includes the child processes that have ended.


@pytest.hookimpl(hookwrapper=True)
def pytest_fixture_setup(fixturedef):
    started_s = processor_seconds()
    yield
    shared_fixtures_cpu_s[fixturedef.argname] = 0 if fixturedef.scope == "function" else processor_seconds() - started_s


@pytest.fixture(autouse=True)
def record_processor_time(request, record_property):
    """Adds the test's processor time to the JUnit file, because its wall time mostly shows how busy the machine was. A shared fixture
    counts for each test that uses it, so that a slow one puts them all into one tier, and isn't set up in both."""
    started_s = processor_seconds()  # pytest sets up the shared fixtures before this one.
    yield
    shared_s = sum(shared_fixtures_cpu_s.get(name, 0) for name in request.fixturenames)
    record_property("cpu_s", round(processor_seconds() - started_s + shared_s, 2))
