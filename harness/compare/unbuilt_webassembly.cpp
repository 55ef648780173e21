#include "harness/compare/unbuilt_webassembly.h"

#include <algorithm>

#include "harness/config/module_sizes.h"
#include "harness/model/notice.h"
#include "harness/source/file_kinds.h"
#include "harness/support/lower_case.h"
#include "harness/support/whole_file.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

constexpr Notice<std::string> webassembly_is_not_built{
    "N057", "the changed file {} mentions Emscripten, but WebAssembly isn't built or measured", {"file"}};

}  // namespace

std::optional<Finding> find_unbuilt_webassembly(const Version& head, std::span<const ChangedFile> files) {
  if (std::ranges::any_of(head.suites, is_size_suite)) return std::nullopt;
  for (const ChangedFile& file : files) {
    if (file.coverage != FileCoverage::unused || is_document(file.path)) continue;
    const std::string text = lower_case(whole_file(head.footprints->folders().root + "/" + file.path).value_or(""));
    if (text.contains("emscripten") || text.contains("emcc ") || text.contains("em++"))
      return webassembly_is_not_built("", file.path);
  }
  return std::nullopt;
}

}  // namespace harness
