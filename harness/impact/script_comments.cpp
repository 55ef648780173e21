#include "harness/impact/script_comments.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <utility>

#include "harness/process/process.h"
#include "harness/process/scripts/script_suite.h"
#include "harness/source/comments.h"
#include "harness/support/hash_text.h"
#include "harness/support/script_files.h"
#include "harness/support/temporary.h"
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

// Node replaces types by spaces. White space is only ignored next to those places, because elsewhere it may be in a
// string. A line break may end a statement, and a decorator may get the types as values.
constexpr const char* compares_without_types = R"(
const [old, now] = process.argv.slice(1).map((path) => {
  const text = fs.readFileSync(path, "utf8"), stripped = require("node:module").stripTypeScriptTypes(text);
  if (/\0|(^|[\s(,{};])@/.test(text) || stripped.length !== text.length) process.exit(1);
  return {at: 0, code: stripped.replace(/\s/g, (space, at) => space === text[at] ? space : "\0")};
});
const lengthOf = (pattern, {code, at}) => Object.assign(pattern, {lastIndex: at}).exec(code)?.[0].length ?? 0;
while (old.at < old.code.length || now.at < now.code.length) {
  if ([old, now].some((side) => lengthOf(/\s*\0/y, side) > 0)) {
    const [oldBreaks, nowBreaks] = [old, now].map((side) => lengthOf(/(?<=[^;,({}])(?:[^\S\n]|\0)*\n/y, side) > 0);
    if (oldBreaks !== nowBreaks) process.exit(1);
    for (const side of [old, now]) side.at += lengthOf(/[\s\0]*/y, side);
  } else if (old.code[old.at++] !== now.code[now.at++]) {
    process.exit(1);
  }
})";

bool may_generate_code_from_types(const std::string& file, const std::string& root) {
  for (fs::path folder = file; !folder.empty();) {
    folder = folder.parent_path();
    if (contains_any_of(whole_file(root / folder / "package.json").value_or(""),
                        {"typia", "deepkit", "ts-patch", "ttypescript", "reflect-metadata", "\"vue\""}))
      return true;
  }
  return false;
}

}  // namespace

bool differs_only_in_types(const std::string& file, const std::string& base_root, const std::string& head_root) {
  if (!is_typescript_file(file)) return false;
  const auto before = whole_file(base_root + "/" + file), now = whole_file(head_root + "/" + file);
  if (!before || !now || may_generate_code_from_types(file, head_root)) return false;
  static thread_local std::map<std::string, bool> answers;  // Each benchmark asks again.
  const auto [answer, is_new] = answers.try_emplace(hash_text(*before) + hash_text(*now));
  if (!is_new) return answer->second;
  const TemporaryFolder folder;
  std::ofstream(folder.path + "/old") << without_comment_lines(*before);
  std::ofstream(folder.path + "/now") << without_comment_lines(*now);
  Command node;
  node.arguments = {"node", "-e", compares_without_types, folder.path + "/old", folder.path + "/now"};
  const Outcome outcome = run(node, {});
  return answer->second = outcome.exit == 0 && outcome.failure.empty();
}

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
