#include "harness/compare/release_comparison.h"

#include "harness/builds/builder.h"
#include "harness/model/notices.h"
#include "harness/versions/accepted_by_files.h"

namespace harness {

std::optional<Release> release_of(const Request& request, VersionPair& sides, Tools& tools) {
  const std::string release_name = request.release.empty() ? sides.policy.release : request.release;
  if (request.kind != SessionKind::gate || release_name.empty()) return std::nullopt;
  if (request.base.kind != Source::Kind::ref) {
    sides.findings.push_back(notices::no_release_of_builds(release_name));
    return std::nullopt;
  }
  Repository repository = repository_here(tools.store.path());
  const bool is_pattern = release_name.find_first_of("*?[") != std::string::npos;
  if (!is_pattern) repository.resolve(release_name);  // It throws if the name isn't that of a commit.
  const std::string ref = is_pattern ? repository.newest_tag(release_name, sides.base.build.commit) : release_name;
  if (ref.empty()) {
    sides.findings.push_back(notices::no_release_tag(release_name));
    return std::nullopt;
  }
  tools.listener.say("release  " + ref);
  Release release{request, {}, {}};
  release.request.base.text = ref;
  release.request.release.clear();
  release.request.broken_base.clear();
  release.request.find_causes = false;
  release.request.measuring.seed.reset();
  try {
    release.sides = prepare_versions(release.request, tools);
  } catch (const Error& error) {
    if (error.is_interrupt()) throw;
    release.problem = error;
    return release;
  }
  if (release.sides.base.build.key == sides.base.build.key) return std::nullopt;
  release.sides.policy = sides.policy;
  const Checkout tag = repository.resolve(ref), head = repository.resolve(request.head.text);
  add_accepted_files(release.sides.policy, repository, tag, head);
  release.sides.policy.is_since_release = true;
  release.sides.findings.clear();  // already reported for base
  return release;
}

}  // namespace harness
