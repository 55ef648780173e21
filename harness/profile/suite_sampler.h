// Samples the process of a suite. If the suite's command builds its program and deletes it afterwards, as `go test`
// does, that program is kept as long as this object lives, so that its symbols and lines can be read.
#pragma once

#include "harness/process/protocol/runtime_traits.h"
#include "harness/profile/sampler.h"
#include "harness/support/temporary.h"

namespace harness {

class SuiteSampler final : public Tap {
 public:
  explicit SuiteSampler(SuiteKind kind) : kind_(kind) {}

  Command instead_of(const Command& command) override {
    Command keeping = command;
    keep_program(kind_, keeping, folder_.path);
    return sampler_.instead_of(keeping);
  }
  void started() override { sampler_.started(); }
  Watched take() { return sampler_.take(); }

 private:
  const SuiteKind kind_;
  const TemporaryFolder folder_;
  Sampler sampler_;
};

}  // namespace harness
