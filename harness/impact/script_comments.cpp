#include "harness/impact/script_comments.h"

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <utility>

#include "harness/process/scripts/script_suite.h"
#include "harness/source/comments.h"
#include "harness/support/hash_text.h"
#include "harness/support/script_files.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

bool contains_any_of(const std::string& text, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(words, [&](std::string_view word) { return text.find(word) != std::string::npos; });
}

bool is_installed_package(const std::string& file) {
  return contains_any_of(file, {"node_modules/", "site-packages/"});
}

}  // namespace

bool may_read_sources(const std::string& script) {
  if (contains_any_of(script, {"readdir", "listdir", "scandir", "iterdir", "glob(", "globSync", "walk(", "getsource",
                               "open(__file__", "Path(__file__).read", "require.resolve", "?raw"}))
    return true;
  std::istringstream lines(script);
  for (std::string line; std::getline(lines, line);) {
    const bool names_source = contains_any_of(line, {".py'", ".py\"", "js'", "js\"", "js`", ".ts'", ".ts\"", ".ts`"});
    const bool is_import = contains_any_of(line, {"import ", "import(", "from '", "from \"", "require("});
    if (names_source && !is_import) return true;
  }
  return false;
}

ScriptComments::ScriptComments(const SuiteSpec& suite, std::string root, const std::set<std::string>& touched)
    : root_(std::move(root)) {
  if (!reports_only_speeds(suite)) return;  // It may report the size of a source.
  std::size_t named_sources = 0;
  for (const std::string& word : suite.command) {
    const fs::path path = word;
    if (path.filename().string().starts_with("python")) code_endings_.insert(".py");
    if (path.filename() == "node" || path.filename() == "tsx") {
      for (const std::string_view ending : javascript_endings) code_endings_.emplace(ending);
      for (const std::string_view ending : typescript_endings) code_endings_.emplace(ending);
    }
    if (word.ends_with(".sh") && shell_scripts_.empty() && code_endings_.empty())
      shell_scripts_.insert((suite.folder / path).lexically_normal().lexically_relative(root_));
    if (code_endings_.contains(path.extension())) ++named_sources;
  }
  const auto reads_sources = [&](const std::string& file) {
    return code_endings_.contains(fs::path(file).extension()) && !is_installed_package(file) &&
           may_read_sources(whole_file(root_ + "/" + file).value_or(""));
  };
  // A second source in the command may be the script's input.
  if (named_sources > 1 || std::ranges::any_of(touched, reads_sources)) code_endings_.clear();
}

std::optional<std::string> ScriptComments::hash_of(const std::string& file) const {
  const bool is_shell = shell_scripts_.contains(file);
  if (!is_shell && (!code_endings_.contains(fs::path(file).extension()) || is_installed_package(file)))
    return std::nullopt;
  const std::optional<std::string> text = whole_file(root_ + "/" + file);
  if (!text) return std::nullopt;
  return hash_text(is_shell || file.ends_with(".py") ? without_hash_comments(*text, is_shell)
                                                     : without_comment_lines(*text));
}

std::string ScriptComments::hash_of_all(const Manifest& manifest) const {
  std::string all;
  for (const auto& [file, entry] : manifest) {
    const std::optional<std::string> hash = entry.type == ManifestEntry::Type::file ? hash_of(file) : std::nullopt;
    all += file + '\0' + hash.value_or(entry.hash) + '\0';
  }
  return hash_text(all);
}

}  // namespace harness
