#include "harness/versions/pointer_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string_view>

#include "harness/git/git.h"
#include "harness/support/error.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

struct PointerKind {
  std::string_view start, description, remedy;
};
constexpr PointerKind pointer_kinds[] = {
    {"version https://git-lfs.github.com/spec/", "only a pointer of Git LFS",
     "install Git LFS, and fetch the data: git lfs install && git lfs pull"},
    {"#$# git-fat ", "only a pointer of git-fat", "fetch the data: git fat init && git fat pull"},
    {"/annex/objects/", "only a pointer of git-annex", "fetch the data: git annex get"},
    {{"\0GITCRYPT\0", 10}, "still encrypted", "decrypt it: git-crypt unlock"}};

const PointerKind* pointer_kind_of(const std::string& text) {
  for (const PointerKind& kind : pointer_kinds) {
    if (text.starts_with(kind.start)) return &kind;
  }
  return nullptr;
}

// A project's tests may have a pointer as ordinary data.
bool has_git_filter(const fs::path& file) {
  const std::string answer =
      git("check-attr filter -- " + harness::quoted(file.filename().string()), file.parent_path()).output;
  return !answer.ends_with(": unspecified") && !answer.ends_with(": unset");
}

}  // namespace

PointerFiles::PointerFiles(const Footprints& version) : version_(version) {
  constexpr std::size_t max_pointer_bytes = 1024;
  const fs::path root = version.folders().root;
  std::string attributes;
  for (const auto& [path, entry] : version.manifest()) {
    if (entry.is_tracked && path.ends_with(".gitattributes")) attributes += whole_file(root / path).value_or("");
  }
  if (attributes.find("filter=") == std::string::npos) return;
  const bool may_be_encrypted = attributes.find("crypt") != std::string::npos;
  for (const auto& [path, entry] : version.manifest()) {
    if (!entry.is_tracked || entry.type != ManifestEntry::Type::file) continue;
    if (entry.bytes > max_pointer_bytes && !may_be_encrypted) continue;
    std::string start(std::min<std::size_t>(entry.bytes, max_pointer_bytes), '\0');
    std::ifstream(root / path, std::ios::binary).read(start.data(), std::ssize(start));
    if (pointer_kind_of(start) != nullptr) texts_[path] = start;
  }
}

void PointerFiles::refuse_if_read(const Footprint& trial, const std::string& suite) const {
  if (empty()) return;
  const fs::path root = version_.folders().root;
  const auto refuse = [&](const std::string& path, const std::string& text) {
    if (!has_git_filter(root / path)) return;
    const PointerKind& kind = *pointer_kind_of(text);
    throw Error(Exit::no_verdict,
                fmt::format("suite {} reads {}, which is {}, so its benchmarks may do less than they should; {}", suite,
                            path, kind.description, kind.remedy));
  };
  for (const std::string& file : trial.read) {
    if (const auto found = texts_.find(file); found != texts_.end()) refuse(file, found->second);
    const auto entry = version_.manifest().find(file);
    if (entry == version_.manifest().end() || entry->second.is_tracked) continue;
    const std::string output = whole_file(root / file).value_or("");
    const auto is_in_output = [&](const PointerKind& kind) { return output.find(kind.start) != std::string::npos; };
    if (std::ranges::none_of(pointer_kinds, is_in_output)) continue;
    for (const auto& [path, text] : texts_) {
      if (output.find(text) != std::string::npos) refuse(path, text);
    }
  }
}

}  // namespace harness
