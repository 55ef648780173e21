#include "harness/suite/runtime_habits.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace harness {
namespace {

std::vector<RuntimeHabits>& all() {
  static std::vector<RuntimeHabits> habits;
  return habits;
}

const RuntimeHabits* habits_of(SuiteKind kind) {
  const auto found = std::find_if(all().begin(), all().end(), [&](const auto& each) { return each.kind == kind; });
  return found == all().end() ? nullptr : &*found;
}

}  // namespace

RuntimeHabitsRegistration::RuntimeHabitsRegistration(RuntimeHabits habits) { all().push_back(std::move(habits)); }

double least_repetition_s(SuiteKind kind) {
  const RuntimeHabits* habits = habits_of(kind);
  return habits == nullptr ? 0 : habits->least_repetition_s;
}

double first_share(SuiteKind kind) {
  const RuntimeHabits* habits = habits_of(kind);
  return habits == nullptr ? default_first_share : habits->first_share;
}

bool has_random_alignment(SuiteKind kind) {
  const RuntimeHabits* habits = habits_of(kind);
  return habits != nullptr && habits->has_random_alignment;
}

void let_spread(SuiteKind kind, Command& command) {
  const RuntimeHabits* habits = habits_of(kind);
  if (habits != nullptr && habits->let_spread) habits->let_spread(command);
}

}  // namespace harness
