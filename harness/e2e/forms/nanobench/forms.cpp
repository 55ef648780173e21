// The forms of benchmark in nanobench's tutorial and reference (4.6). With the argument `oracle`, the program prints
// the medians that the library's own Result objects have.
//
// Left out: results that are only written to a file, or in the templates for HTML and pyperf, which have no names;
// hardware counters, which few machines have; and NANOBENCH_ENDLESS, which never ends.
#define ANKERL_NANOBENCH_IMPLEMENT
#include <nanobench.h>

#include <iostream>
#include <string>

#include "work.h"

namespace nb = ankerl::nanobench;
using namespace std::chrono_literals;

bool is_oracle = false;

void tell(const std::string& name, const nb::Result& result) {
  if (is_oracle)
    std::cout << "oracle\t" << name << '\t' << result.median(nb::Result::Measure::elapsed) / result.config().mBatch
              << '\n';
}

// `shown` is the name that swarmperf gives the benchmark.
void run(nb::Bench& bench, const std::string& name, const std::string& shown = "", int size = 1) {
  bench.run(name, [&] { nb::doNotOptimizeAway(work(size)); });
  tell(shown.empty() ? name : shown, bench.results().back());
}
void run(nb::Bench&& bench, const std::string& name) { run(bench, name); }

int main(int argc, char**) {
  is_oracle = argc > 1;
  run(nb::Bench(), "odd `name` | a");
  run(nb::Bench().warmup(100).epochs(5).minEpochTime(2ms).maxEpochTime(20ms), "epochs");
  run(nb::Bench().epochIterations(50), "fixed iterations");
  run(nb::Bench().minEpochIterations(200).performanceCounters(false), "least iterations");
  run(nb::Bench().batch(100).unit("byte"), "batch");
  run(nb::Bench().batch(1e7).unit("bit"), "batch of tiny units");
  run(nb::Bench().timeUnit(1s, "s"), "seconds");
  run(nb::Bench().timeUnit(1us, "us"), "microseconds");
  run(nb::Bench().hideColumn(nb::Column::timePerUnit), "only a rate");
  run(nb::Bench().hideColumn(nb::Column::timePerUnit).hideColumn(nb::Column::unitPerSecond), "no time");

  nb::Bench relative;
  relative.title("relative").relative(true);
  run(relative, "baseline", "relative/baseline");
  run(relative, "baseline", "relative/baseline #2", 4);

  nb::Bench sizes;
  for (const int size : {1, 4}) run(sizes.complexityN(size), "sized", "sized/N=" + std::to_string(size), size);
  std::cout << sizes.complexityBigO() << '\n';

  nb::Bench context;
  run(context.context("size", "4").contextColumn("size"), "context", "context/size=4", 4);

  nb::Bench prepared;
  prepared.setup([] { untimed(400); }).run("setup", [] { work(); });
  tell("setup", prepared.results().back());

  nb::Bench waits;
  tell("waits", waits.run("waits", [] { wait(); }).results().back());

  const nb::CompareResult compared = nb::Bench().compare(
      "small", [] { work(); }, "large", [] { work(4); });
  for (std::size_t i = 0; i < compared.size(); ++i) tell(compared[i].name, compared[i].result);

  // A new title clears the results, so the JSON only has the last benchmark of the two.
  nb::Bench both;
  run(both.title("table"), "b", "table/b");
  run(both.title("table and json"), "b", "table and json/b", 4);
  both.render(nb::templates::json(), std::cout);

  for (const auto& [name, format] : {std::pair("json", nb::templates::json()), {"csv", nb::templates::csv()}}) {
    nb::Bench silent;
    run(silent.output(nullptr), name);
    std::cout << '\n';
    silent.render(format, std::cout);
  }
}
