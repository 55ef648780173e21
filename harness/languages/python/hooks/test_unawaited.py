"""Tests which calls count as leaving work for later."""
import asyncio
import concurrent.futures
import json
import queue
import threading
import time

import pytest
import swarmperf_unawaited


@pytest.fixture
def left_by(tmp_path, monkeypatch):
    monkeypatch.setattr(swarmperf_unawaited, "path", str(tmp_path / "report"))
    monkeypatch.setattr(swarmperf_unawaited, "MAX_WAIT_S", 0.03)

    def call(function, calls=2):
        watched = swarmperf_unawaited.watched(function)
        for _ in range(calls):
            watched()
        return json.loads((tmp_path / "report").read_text())
    return call


async def start_task(ending):
    task = asyncio.ensure_future(asyncio.sleep(0 if ending == "await" else 9))
    await asyncio.sleep(0)
    if ending == "await":
        await task
    if ending == "cancel":
        task.cancel()


@pytest.mark.parametrize("ending, tasks", [("await", 0), ("cancel", 0), ("return", 1)])
def test_a_task_counts_unless_it_is_awaited_or_cancelled(left_by, ending, tasks):
    assert left_by(lambda: asyncio.run(start_task(ending)))["callbacks"] == tasks
    loop = asyncio.new_event_loop()
    assert left_by(lambda: loop.run_until_complete(start_task(ending)))["callbacks"] == tasks
    asyncio.runners._cancel_all_tasks(loop)
    loop.close()


async def rows(clean_up_s):
    try:
        while True:
            yield 1
    finally:
        if clean_up_s:
            await asyncio.sleep(clean_up_s)


async def first_row(clean_up_s):
    async for row in rows(clean_up_s):
        return row


@pytest.mark.parametrize("clean_up_s, tasks", [(0, 0), (9, 1)])
def test_closing_a_generator_only_counts_if_its_clean_up_waits(left_by, clean_up_s, tasks):
    assert left_by(lambda: asyncio.run(first_row(clean_up_s)))["callbacks"] == tasks
    loop = asyncio.new_event_loop()
    assert left_by(lambda: loop.run_until_complete(first_row(clean_up_s)))["callbacks"] == tasks
    asyncio.runners._cancel_all_tasks(loop)
    loop.close()


async def time_out(seconds):
    await asyncio.sleep(seconds)
    raise asyncio.TimeoutError("too slow")


async def work_later(seconds):
    await asyncio.sleep(seconds)
    sum(range(1000))


async def call_later(seconds, function=int):
    await asyncio.sleep(seconds)
    function()


async def race(loser):
    await asyncio.wait([asyncio.ensure_future(asyncio.sleep(0)), asyncio.ensure_future(loser(9))], return_when=asyncio.FIRST_COMPLETED)


@pytest.mark.parametrize("loser, tasks, timer_s", [(asyncio.sleep, 0, 9), (time_out, 0, 9), (work_later, 1, 0), (call_later, 1, 0)])
def test_the_loser_of_a_race_counts_unless_it_is_only_a_timer(left_by, loser, tasks, timer_s):
    left = left_by(lambda: asyncio.run(race(loser)))
    assert (left["callbacks"], left["timer_seconds"]) == (tasks, timer_s)


def test_a_thread_or_a_future_counts_unless_the_call_waits_for_it(left_by, monkeypatch):
    monkeypatch.setattr(swarmperf_unawaited, "MAX_WAIT_S", 0.2)
    end = threading.Event()
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        try:
            assert left_by(lambda: threading.Thread(target=end.wait).start(), 1)["seconds"] > 0
            assert left_by(lambda: pool.submit(end.wait), 1)["seconds"] > 0
            assert left_by(lambda: pool.submit(int).result(), 4)["seconds"] < 0.01
        finally:
            end.set()


def test_a_worker_behind_a_queue_shows_by_its_cpu_time(left_by, monkeypatch):
    jobs = queue.Queue()
    done = queue.Queue()

    def work():
        while jobs.get():
            until = time.thread_time() + 0.005
            while time.thread_time() < until:
                pass
            done.put(True)

    worker = threading.Thread(target=work)
    worker.start()
    steps = iter([True])

    def let_the_worker_run(_):
        """Takes the place of the first sleep, so that the scheduler doesn't decide when the work is done."""
        if next(steps, False):
            jobs.put(True)
            done.get()

    monkeypatch.setattr(swarmperf_unawaited.time, "sleep", let_the_worker_run)
    seconds = left_by(int, 1)["seconds"]
    jobs.put(False)
    worker.join()
    assert seconds >= 0.005
