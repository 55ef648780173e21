// The forms of benchmark in Catch2's documentation, for versions 2 and 3.
//
// Left out: a main(), reporters and listeners of your own; tests that fail on purpose; and the options that ask for no
// measurement, such as --skip-benchmarks.
#if __has_include(<catch2/catch_all.hpp>)
#include <catch2/catch_all.hpp>
#else
#define CATCH_CONFIG_ENABLE_BENCHMARKING
#include <catch2/catch.hpp>
#endif

#include <cstdio>
#include <iostream>

#include "work.h"

using Catch::Benchmark::Chronometer;

TEST_CASE("simple", "[!benchmark][chosen]") {
  CHECK(factor > 0);
  BENCHMARK("returns") { return work(); };
  BENCHMARK("indexed", i) { return work() + i; };
}

struct Built {
  Built() { work(); }
};
struct Destroyed {
  Destroyed() { untimed(); }
  ~Destroyed() { work(); }
};

TEST_CASE("advanced", "[!benchmark]") {
  BENCHMARK_ADVANCED("setup")(Chronometer meter) {
    untimed(meter.runs());
    meter.measure([] { return work(); });
  };
  BENCHMARK_ADVANCED("constructor")(Chronometer meter) {
    std::vector<Catch::Benchmark::storage_for<Built>> objects(meter.runs());
    meter.measure([&](int i) { objects[i].construct(); });
  };
  BENCHMARK_ADVANCED("destructor")(Chronometer meter) {
    std::vector<Catch::Benchmark::destructable_object<Destroyed>> objects(meter.runs());
    for (auto& object : objects) object.construct();
    meter.measure([&](int i) { objects[i].destruct(); });
  };
}

// The setup runs for each sample, so thousands of samples would reach the time limit.
TEST_CASE("slow setup", "[!benchmark]") {
  BENCHMARK_ADVANCED("sleeps")(Chronometer meter) {
    std::this_thread::sleep_for(std::chrono::milliseconds(40));
    meter.measure([] { return work(4); });
  };
}

TEST_CASE("sections", "[!benchmark]") {
  untimed(20);
  SECTION("outer") {
    SECTION("inner") {
      BENCHMARK("b") { return work(); };
    }
  }
  DYNAMIC_SECTION("size " << 4) {
    BENCHMARK("b") { return work(4); };
  }
}

TEST_CASE("generated", "[!benchmark]") {
  const int size = GENERATE(1, 4);
  BENCHMARK("same name") { return work(size); };
}

TEMPLATE_TEST_CASE("templated", "[!benchmark]", (std::pair<int, int>)) {
  BENCHMARK("b") { return work(); };
}

struct Fixture {
  std::uint64_t prepared = untimed(20);
};
TEST_CASE_METHOD(Fixture, "fixture", "[benchmark]") {
  BENCHMARK("b") { return work() + prepared; };
}

SCENARIO("a story", "[!benchmark]") {
  GIVEN("a clock") {
    BENCHMARK("waits") { wait(); };
  }
}

TEST_CASE("odd name: a/b, [c] *d <e>", "[.][benchmark]") {
  BENCHMARK("f/g & \"h\"") { return work(); };
}

TEST_CASE("prints", "[!benchmark]") {
  std::cout << "1 < 2\n";
  std::printf("2 < 3 &\n");
  BENCHMARK("b") { return work(); };
}

#ifdef SKIP
TEST_CASE("skips", "[!benchmark]") {
  SKIP("needs a GPU");
  BENCHMARK("b") { return work(); };
}
#endif
