// Implements the separate comparison with a release, for programs that were written for an earlier version.
#include "harness/compare/release_comparison.h"

namespace harness {
namespace {

ComparisonResult compare_as_part_of(const ComparisonResult& gate, const Release& release, const Shard& shard,
                                    Tools& tools) {
  if (release.problem) throw Error(*release.problem);
  const std::string& ref = release.request.base.text;
  tools.listener.say("release  " + ref);
  Request request = release.request;
  request.resume = false;
  return compare(request, release.sides, tools, {.parent = gate.session.id, .release = ref, .shard = shard});
}

}  // namespace

void compare_with_release(const Release& release, Tools& tools, ComparisonResult& result) {
  try {
    add_release_result(compare_as_part_of(result, release, {}, tools), release.request.base.text, result);
  } catch (const Error& error) {
    add_release_error(release.request.base.text, error, result);
  }
}

void measure_shard_against_release(const Release& release, const Shard& shard, Tools& tools, ComparisonResult& result) {
  try {
    compare_as_part_of(result, release, shard, tools);
  } catch (const Error& error) {
    if (error.is_interrupt()) throw;
    add_release_error(release.request.base.text, error, result);
  }
}

}  // namespace harness
