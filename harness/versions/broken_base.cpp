#include "harness/versions/broken_base.h"

#include <fmt/format.h>

#include "harness/builds/builder.h"
#include "harness/git/commits.h"
#include "harness/git/git.h"
#include "harness/git/unfetched_submodules.h"
#include "harness/model/notice.h"
#include "harness/versions/unused_changes.h"

namespace harness {
namespace {

constexpr int max_ancestors = 5;

constexpr Notice<std::string, std::string> base_was_replaced{
    "P428",
    "base {} doesn't build, so this change was compared with its newest ancestor that does, {}",
    {"base", "ancestor"},
    Urgency::urgent};

}  // namespace

VersionPair prepare_with_working_base(Request& request, Tools& tools) {
  std::string failure;
  try {
    VersionPair sides = prepare_versions(request, tools);
    if (!would_hide_last_commit(request, sides, tools)) return sides;
    request.has_only_unused_changes = true;
    sides = {};
    return prepare_versions(request, tools);
  } catch (const Error& error) {
    const bool is_broken_base = error.exit == Exit::build && error.setting == Setting::old_version;
    if (!is_broken_base || request.kind != SessionKind::gate || !request.broken_base.empty()) throw;
    Repository repository = repository_here(tools.store.path());
    const Checkout base = repository.resolve(
        request.base.text.empty() ? repository.default_base(request.has_only_unused_changes).ref : request.base.text);
    // The clone is to blame then, and the error says what to fetch.
    if (!explain_unfetched(repository.root(), base.commit, base.submodules).empty()) throw;
    request.broken_base = base.commit;
    failure = error.what();
  }
  const std::string base = short_commit(request.broken_base);
  for (int steps = 1; steps <= max_ancestors; ++steps) {
    Request earlier = request;
    earlier.base.text = short_commit(named_commit(".", fmt::format("{}~{}", request.broken_base, steps)).id);
    if (earlier.base.text.empty() && git("rev-parse --is-shallow-repository", ".").output == "true")
      throw Error(
          Exit::incomparable,
          fmt::format(
              "base {} doesn't build, and this clone lacks its ancestors; fetch them: git fetch --deepen={}\n{}", base,
              max_ancestors, failure));
    if (earlier.base.text.empty()) break;
    tools.listener.say(fmt::format("note: base {} doesn't build; trying {}", base, earlier.base.text));
    try {
      VersionPair sides = prepare_versions(earlier, tools);
      sides.findings.push_back(base_was_replaced("", base, earlier.base.text));
      request = earlier;
      return sides;
    } catch (const Error& error) {
      if (error.setting != Setting::old_version) throw;
    }
  }
  throw Error(Exit::incomparable, fmt::format("neither base {} nor its last ancestors build\n{}", base, failure),
              Setting::old_version);
}

}  // namespace harness
