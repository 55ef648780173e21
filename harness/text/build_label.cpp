#include "harness/text/build_label.h"

#include "harness/text/printable_text.h"

namespace harness {

std::string build_text(const Build& build) {
  std::string commit = short_commit(build.commit, build.dirty);
  if (build.label.empty() || build.label == build.commit) return commit;
  const bool show_commit =
      !commit.empty() && !build.key.starts_with("in-place") && !build.label.starts_with(short_commit(build.commit));
  return visible(build.label) + (show_commit ? "  " + commit : "");
}

}  // namespace harness
