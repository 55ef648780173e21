#include "harness/process/protocol/runtime_traits.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace harness {
namespace {

std::vector<RuntimeTraits>& registered_runtime_traits() {
  static std::vector<RuntimeTraits> traits = {
      {.kind = SuiteKind::benchmark, .result_mark = {"\"time_unit\"", "\n    }"}, .default_run_s = 0.7}};
  return traits;
}

const RuntimeTraits& runtime_traits_of(SuiteKind kind) {
  static const RuntimeTraits defaults{.kind = SuiteKind::benchmark};
  const auto found = std::ranges::find(registered_runtime_traits(), kind, &RuntimeTraits::kind);
  return found == registered_runtime_traits().end() ? defaults : *found;
}

}  // namespace

RuntimeTraitsRegistration::RuntimeTraitsRegistration(RuntimeTraits traits) {
  registered_runtime_traits().push_back(std::move(traits));
}

double least_repetition_s(SuiteKind kind) { return runtime_traits_of(kind).least_repetition_s; }
double first_share(SuiteKind kind) { return runtime_traits_of(kind).first_share; }
bool has_random_alignment(SuiteKind kind) { return runtime_traits_of(kind).has_random_alignment; }
bool stays_in_step(SuiteKind kind) { return runtime_traits_of(kind).stays_in_step; }
bool has_sub_benchmarks(SuiteKind kind) { return runtime_traits_of(kind).has_sub_benchmarks; }
ResultMark result_mark(SuiteKind kind) { return runtime_traits_of(kind).result_mark; }
bool counts_untimed_setup(SuiteKind kind) { return runtime_traits_of(kind).counts_untimed_setup; }
double default_run_s(SuiteKind kind) { return runtime_traits_of(kind).default_run_s; }
std::string_view why_no_clock(SuiteKind kind) { return runtime_traits_of(kind).why_no_clock; }

void let_spread(SuiteKind kind, Command& command) {
  if (const auto& apply = runtime_traits_of(kind).let_spread) apply(command);
}

void keep_program(SuiteKind kind, Command& command, const std::string& folder) {
  if (const auto& apply = runtime_traits_of(kind).keep_program) apply(command, folder);
}

}  // namespace harness
