"""Tests that a benchmark isn't called faster because its work now happens after the clock has stopped."""
from typing import Any, Callable

import pytest
from test_crashes import WEEKLY, Suite, asv, benchmarkjs, go, mitata, pytest_benchmark, tinybench, vitest
from test_init_languages import needs

WORK_JS = "function work(n = 1e5) {\n  for (let i = 0; i < n; ++i) globalThis.sink ^= i;\n}"
WORK_PY = """import asyncio


async def work():
    await asyncio.sleep(0.003)


async def start_work():
    asyncio.ensure_future(work())
"""
IN_JS, IN_PY = (WORK_JS, "work();"), (WORK_PY, "asyncio.run(work())")
IN_GO = "", "time.Sleep(time.Millisecond)"


def sleeping_go() -> Suite:
    suite = go()
    suite.files["shop.go"] = suite.files["shop.go"].replace('"os"', '"time"').replace("os.Args", "time.Now")
    suite.files["shop_test.go"] = suite.files["shop_test.go"].replace("Last(); spin(b)", "for i := 0; i < b.N; i++ { Last() }")
    return suite


# The hooks' own tests cover the other ways to leave work. The weekly cases only differ in their tools.
@pytest.mark.extended
@pytest.mark.usefixtures("clocked")
@pytest.mark.parametrize("make, before, later, verdict", [
    (tinybench, IN_JS, "Promise.resolve().then(() => work());", "incomparable"),
    (tinybench, IN_JS, "work(1e4);", "faster"),
    pytest.param(sleeping_go, IN_GO, "go time.Sleep(time.Millisecond)", "incomparable", marks=needs("go")),
    *(pytest.param(tool, IN_PY, "asyncio.run(start_work())", "incomparable", marks=WEEKLY) for tool in (pytest_benchmark, asv)),
    *(pytest.param(tool, IN_JS, "setTimeout(work);", "incomparable", marks=WEEKLY) for tool in (benchmarkjs, mitata, vitest))])
def test_work_that_nobody_awaits_is_no_gain(theirs: Any, make: Callable[[], Suite], before: tuple[str, str], later: str, verdict: str) -> None:
    suite = make()
    suite.commit(theirs, loading=before[0], running=before[1])
    suite.write(theirs, loading=before[0], running=later)
    (row,) = theirs.call("gate", "--base", "HEAD", "--filter", "last", "--tolerance", "50%", "--json").json["results"]
    assert row["verdict"] == verdict and ("nobody awaits" in (row["note"] or "")) == (verdict == "incomparable"), row
