// An arm whose executable exits as soon as it enters one of the given functions (trapped_copy.h).
#pragma once

#include <cstddef>
#include <set>
#include <string>

#include "harness/pairing/launcher.h"

namespace harness {

// The trapped copy is written next to the executable, and removed by the destructor.
class TrappedArm {
 public:
  // `number` distinguishes copies that exist at the same time.
  TrappedArm(const Arm& arm, const std::set<std::string>& altered, std::size_t number);
  ~TrappedArm();
  TrappedArm(const TrappedArm&) = delete;
  TrappedArm& operator=(const TrappedArm&) = delete;
  // Returns nullptr if one of the functions wasn't found.
  const Arm* get() const { return is_written_ ? &arm_ : nullptr; }

 private:
  Arm arm_;
  std::string copy_;
  bool is_written_ = false;
};

}  // namespace harness
