#include "harness/discovery/project_copy.h"

#include <fmt/format.h>

#include "harness/git/git.h"
#include "harness/process/starting/shell.h"
#include "harness/support/error.h"

namespace setup {

ProjectCopy::ProjectCopy() {
  // The clone is there for builds that ask git for a version. An untracked module is left from an earlier build.
  const harness::ShellResult copied = harness::shell(fmt::format(
      "root=$(git rev-parse --show-toplevel) && cd \"$root\" && git clone -q --shared --no-checkout . {0} && "
      "{{ git ls-files -z --recurse-submodules && git ls-files -z --others --exclude-standard --exclude='*.wasm'; }} | "
      "tar -c --null --no-recursion --ignore-failed-read -T - | tar -x -C {0} && git -C {0} reset -q",
      harness::quoted(copy_.path)));
  if (copied.exit != 0) throw harness::Error(harness::Exit::usage, "the project can't be copied: " + copied.errors);
  std::filesystem::current_path(copy_.path + "/" + harness::git("rev-parse --show-prefix", "").output);
}

ProjectCopy::~ProjectCopy() {
  std::error_code is_gone;
  std::filesystem::current_path(original_, is_gone);
}

}  // namespace setup
