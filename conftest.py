"""Isolates every Python test from its caller, also if pytest is started by hand, and records what each test costs."""
import os
from unittest import mock

import pytest
from isolation import isolated_environment


@pytest.fixture(scope="session", autouse=True)
def isolate_from_caller(request, tmp_path_factory):
    is_online = os.environ.get("FORMS_NEWEST") == "1" or any(item.get_closest_marker("weekly") for item in request.session.items)
    environment = isolated_environment(os.environ, tmp_path_factory.mktemp("home"), is_online)
    with mock.patch.dict(os.environ, environment, clear=True):
        yield


def processor_seconds():
    return sum(os.times()[:4])  # This includes the child processes that have ended.


def pytest_runtest_setup(item):
    item.started_at_cpu_s = processor_seconds()


@pytest.fixture(autouse=True)
def record_processor_time(request, record_property):
    """Adds the test's processor time to the JUnit file, because its wall time mostly shows how busy the machine was."""
    yield
    record_property("cpu_s", round(processor_seconds() - request.node.started_at_cpu_s, 2))
