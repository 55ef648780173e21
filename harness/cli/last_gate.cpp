#include "harness/cli/last_gate.h"

#include <algorithm>
#include <filesystem>

#include "harness/git/git.h"
#include "harness/runs/session_details.h"
#include "harness/store/store.h"

namespace cli {
namespace {

// A change keeps its branch when it's amended or rebased. Without a branch, only its commits identify it.
bool is_gate_of(const harness::Session& gate, const std::string& branch, const std::string& commit) {
  const std::string its_branch = harness::parse_session_details(gate).branch;
  if (gate.head->commit == commit) return true;
  if (!its_branch.empty() && !branch.empty()) return its_branch == branch;
  return harness::git("merge-base --is-ancestor " + harness::quoted(gate.head->commit) + " HEAD", "").exit == 0;
}

}  // namespace

harness::ComparisonResult last_gate(const std::string& database, bool of_any_change) {
  using namespace harness;
  const auto store = std::filesystem::exists(database) ? open_sqlite(database, Access::read) : nullptr;
  std::vector<Session> gates = store ? store->sessions() : std::vector<Session>();
  std::erase_if(gates, [](const Session& s) {
    return s.kind != SessionKind::gate || s.state != SessionState::done || !s.base || !s.head;
  });
  const std::string branch = git("symbolic-ref --quiet --short HEAD", "").output,
                    commit = git("rev-parse HEAD", "").output;
  const auto last = std::find_if(gates.rbegin(), gates.rend(), [&](const Session& s) {
    return !s.parent && (of_any_change || is_gate_of(s, branch, commit));
  });
  if (last == gates.rend()) {
    throw Error(Exit::usage,
                database +
                    " has no finished gate of this change; run swarmperf gate first. If the gate ran in CI, "
                    "copy the complete command from its log or its comment");
  }
  return store->load(*last);
}

}  // namespace cli
