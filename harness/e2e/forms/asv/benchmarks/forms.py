"""The package's comment says what is left out."""
import time

from asv_runner.benchmarks.mark import SkipNotImplemented, parameterize, skip_benchmark, skip_for_params, timeout_at
from work import FACTOR, prepare, work

is_module_set_up = False


def setup(*parameters):
    global is_module_set_up
    is_module_set_up = True


def time_function():
    assert is_module_set_up
    work()


def TimeCamelCase():
    work()


def time_with_own_setup():
    work()


time_with_own_setup.setup = time_with_own_setup.teardown = prepare


def time_renamed():
    work()


time_renamed.benchmark_name, time_renamed.pretty_name = "custom.time_named", "A pretty name"


class Settings:
    timeout, version, rounds, repeat, number, warmup_time, sample_time, min_run_count = 30, "2", 1, (2, 5, 1.0), 4, 0.01, 0.005, 3
    timer = time.process_time

    def time_method(self):
        work()


class OnlyOnce:
    number, repeat, warmup_time = 1, 20, 0

    def setup(self):
        prepare()
        self.sizes = [1]

    def teardown(self):
        prepare()

    def time_after_each_setup(self):
        work(self.sizes.pop())


class ColdFirstCall:
    def setup(self):
        time.sleep(0.01)
        self.is_warm = False

    def time_after_slow_setup(self):
        if not self.is_warm:
            work(4)
            self.is_warm = True
        work()


class Parameters:
    params, param_names = ([1, 5], ["a-b (c)"], [work]), ["size", "text", "function"]

    def time_product(self, size, text, function):
        function(size)


class Cached:
    params = [2]

    def setup_cache(self):
        prepare()
        with open("input.txt", "w") as file:
            file.write("1")
        return {"size": len(b"x" * 200_000_000) // 200_000_000}

    def setup(self, cache, size):
        with open("input.txt") as file:
            self.size = int(file.read())

    def time_with_cache(self, cache, size):
        work(cache["size"] * self.size * size)

    def peakmem_without_the_cache(self, cache, size):
        return b"x" * (40_000_000 * FACTOR)


@timeout_at(30)
@parameterize({"letters": [set("abcdef")]})
def time_decorated(letters):
    work()


@skip_for_params([(2,)])
@parameterize({"size": [1, 2]})
def time_partly_skipped(size):
    work()


@skip_benchmark
def time_never_listed():
    work()


def time_skips_itself():
    raise SkipNotImplemented("needs a GPU")


class Unavailable:
    def setup(self):
        raise NotImplementedError

    def time_skipped(self):
        work()


def timeraw_code():
    return f"sum(range({300_000 * FACTOR}))"


def timeraw_with_setup():
    return f"time.sleep({0.005 * FACTOR})", "import time; time.sleep(0.02)"


def mem_list():
    return [0] * (1000 * FACTOR)


def track_count():
    return 42 * FACTOR


def track_seconds():
    return 0.5 * FACTOR


track_seconds.unit = "seconds"
