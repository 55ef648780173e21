#include "harness/versions/benchmark_edits.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>

#include "harness/source/words.h"
#include "harness/support/whole_file.h"
#include "harness/versions/benchmark_files.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/source_edits.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// Returns "BM_Parse" for "BM_Parse/64", and "test_parse" for "bench/test_a.py::test_parse[64]".
std::string declared_name(std::string name) {
  name = name.substr(0, name.find('['));
  for (const std::string_view separator : {"::", " > "}) {
    if (const std::size_t at = name.rfind(separator); at != std::string::npos) name.erase(0, at + separator.size());
  }
  name = name.substr(0, name.find_first_of("/<"));
  return name.substr(name.rfind('.') + 1);
}

std::string go_tests_in(const fs::path& folder) {
  std::string text = "\n";  // An empty text would mean that the edit isn't limited to a package.
  std::error_code ignored;
  for (const fs::directory_entry& file : fs::directory_iterator(folder, ignored)) {
    if (file.path().string().ends_with("_test.go")) text += whole_file(file.path()).value_or("");
  }
  return text;
}

// Go only compiles a test file into the tests of its own package.
bool is_in_other_package(const std::string& name, const BenchmarkEdit& edit) {
  if (edit.package_tests.empty()) return false;
  const std::size_t begin = name.starts_with("Benchmark") ? 0 : name.find(".Benchmark");
  if (begin == name.npos) return false;
  const std::string function = name.substr(begin, name.find_first_of("/-", begin) - begin);
  return !contains_word(edit.package_tests, declared_name(function));
}

}  // namespace

std::vector<BenchmarkEdit> find_benchmark_edits(const VersionPair& sides) {
  if (!sides.base.footprints || !sides.head.footprints || sides.is_one_build || sides.base.suites.empty()) return {};
  const Manifest &before = sides.base.footprints->manifest(), &after = sides.head.footprints->manifest();
  const std::string old_root = sides.base.footprints->folders().root, new_root = sides.head.footprints->folders().root;
  const auto has_file = [](const Manifest& manifest, const std::string& path) {
    const auto found = manifest.find(path);
    return found != manifest.end() && found->second.is_tracked && found->second.type != ManifestEntry::Type::folder;
  };
  ComparedFiles versions{
      .root = old_root,
      .old_commit = "",
      .old_files = {},
      .old_text = [&](const std::string& path) { return whole_file(old_root + "/" + path).value_or(""); },
      .new_text = [&](const std::string& path) { return whole_file(new_root + "/" + path).value_or(""); }};
  for (const auto& [path, entry] : before) {
    if (has_file(before, path)) versions.old_files.insert(versions.old_files.end(), path);
  }
  std::vector<SuiteCommand> suites;
  for (const SuiteSpec& suite : sides.base.suites)
    suites.push_back({suite.kind, fmt::format("{}", fmt::join(suite.command, " "))});
  const fs::path project = fs::path(sides.base.suites[0].folder).lexically_relative(old_root);
  BenchmarkFiles benchmark_files(std::move(versions), project, std::move(suites));
  std::vector<BenchmarkEdit> edits;
  for (const std::string& path : differing_paths(before, after)) {
    const bool is_new = !has_file(before, path);
    if ((is_new && !has_file(after, path)) || fs::path(path).filename() == "bench.toml") continue;
    BenchmarkEdit edit{.path = fs::path(path).lexically_relative(project)};
    const bool is_included = benchmark_files.includes(path);
    if (!is_included && !(is_new && path.ends_with("_test.go"))) continue;
    if (is_new) {
      // Tools load some new files by themselves, such as conftest.py. Others only matter through an edited file.
      edit.alters_benchmarks = is_included && !is_named_like_benchmark(fs::path(edit.path).parent_path());
      edit.may_alter_code_under_test = edit.alters_benchmarks;
    } else if (is_source_code(path) && has_file(after, path)) {
      edit = classify_source_edit(edit.path, whole_file(fs::path(old_root) / path).value_or(""),
                                  whole_file(fs::path(new_root) / path).value_or(""));
      if (!edit.alters_benchmarks) continue;
    } else {
      edit.alters_benchmarks = edit.may_alter_code_under_test = true;
    }
    if (path.ends_with("_test.go")) edit.package_tests = go_tests_in((fs::path(old_root) / path).parent_path());
    edits.push_back(std::move(edit));
  }
  return edits;
}

std::vector<std::string> benchmarks_altered_by(const BenchmarkEdit& edit, const std::vector<std::string>& names) {
  if (!edit.alters_benchmarks) return {};
  std::vector<std::string> in_reach = names;
  std::erase_if(in_reach, [&](const std::string& name) { return is_in_other_package(name, edit); });
  const auto named_in = [&](const std::string& text) {
    std::vector<std::string> found = in_reach;
    std::erase_if(found, [&](const std::string& name) { return !contains_word(text, declared_name(name)); });
    return found;
  };
  const bool are_all_known = !edit.functions.empty() && std::ranges::none_of(edit.functions, [&](const auto& function) {
    return named_in(function).empty();
  });
  if (are_all_known) return named_in(fmt::format("{}", fmt::join(edit.functions, "\n")));
  // A helper may serve the benchmarks of other files, too.
  const bool is_helper = edit.functions.empty() || std::ranges::count(edit.functions, "") > 0;
  return is_helper || named_in(edit.text).empty() ? in_reach : named_in(edit.text);
}

}  // namespace harness
