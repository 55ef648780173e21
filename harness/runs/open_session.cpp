#include "harness/runs/open_session.h"

#include <fmt/format.h>
#include <unistd.h>

#include "harness/process/machine/machine.h"
#include "harness/runs/configuration.h"
#include "harness/runs/session_origin.h"
#include "harness/store/liveness.h"

namespace harness {

OpenSession::OpenSession(Store& store, const NewSession& wanted) : store_(store) {
  session_.uuid = fmt::format("{:016x}{:08x}{}", drawn_seed(), std::uint32_t(drawn_seed()), origin_digits());
  session_.kind = wanted.kind;
  session_.parent = wanted.parent;
  session_.machine = this_machine();
  session_.started_ns = now_ns();
  session_.process = getpid();
  session_.process_started = process_start(getpid());
  session_.seed = std::int64_t(wanted.seed);
  session_.base = wanted.base;
  session_.head = wanted.head;
  session_.tool = SWARMPERF_VERSION;
  session_.details = wanted.details;
  if (wanted.kind == SessionKind::run && !named_configuration().empty() &&
      run_purpose_of(wanted.details).backfill.empty())
    session_.details = with_configuration(wanted.details, named_configuration());
  if (!wanted.parent) session_.details = with_root_commit(session_.details);
  session_.id = store_.begin(session_);
}

OpenSession::~OpenSession() {
  if (ended_) return;
  try {
    store_.end(session_.id, SessionState::partial);
  } catch (const std::exception&) {
    // The store is gone; the next start finds a running session without a process and says partial.
  }
}

void OpenSession::done() {
  store_.end(session_.id, SessionState::done);
  ended_ = true;
}

std::uint64_t drawn_seed() {
  std::random_device device;
  return (std::uint64_t(device()) << 32 | device()) >> 1;
}

}  // namespace harness
