#include "harness/process/runtime_traits.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace harness {
namespace {

std::vector<RuntimeTraits>& registered_runtime_traits() {
  static std::vector<RuntimeTraits> traits;
  return traits;
}

const RuntimeTraits* runtime_traits_of(SuiteKind kind) {
  const auto found = std::find_if(registered_runtime_traits().begin(), registered_runtime_traits().end(),
                                  [&](const auto& each) { return each.kind == kind; });
  return found == registered_runtime_traits().end() ? nullptr : &*found;
}

}  // namespace

RuntimeTraitsRegistration::RuntimeTraitsRegistration(RuntimeTraits traits) {
  registered_runtime_traits().push_back(std::move(traits));
}

double least_repetition_s(SuiteKind kind) {
  const RuntimeTraits* traits = runtime_traits_of(kind);
  return traits == nullptr ? 0 : traits->least_repetition_s;
}

double first_share(SuiteKind kind) {
  const RuntimeTraits* traits = runtime_traits_of(kind);
  return traits == nullptr ? default_first_share : traits->first_share;
}

bool has_random_alignment(SuiteKind kind) {
  const RuntimeTraits* traits = runtime_traits_of(kind);
  return traits != nullptr && traits->has_random_alignment;
}

void let_spread(SuiteKind kind, Command& command) {
  const RuntimeTraits* traits = runtime_traits_of(kind);
  if (traits != nullptr && traits->let_spread) traits->let_spread(command);
}

void keep_program(SuiteKind kind, Command& command, const std::string& folder) {
  const RuntimeTraits* traits = runtime_traits_of(kind);
  if (traits != nullptr && traits->keep_program) traits->keep_program(command, folder);
}

std::string_view why_no_clock(SuiteKind kind) {
  const RuntimeTraits* traits = runtime_traits_of(kind);
  return traits == nullptr ? "" : traits->why_no_clock;
}

}  // namespace harness
