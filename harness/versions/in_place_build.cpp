#include "harness/versions/in_place_build.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <span>
#include <sstream>

#include "harness/builds/stale_program.h"
#include "harness/config/config.h"
#include "harness/git/artefacts.h"
#include "harness/git/commit_names.h"
#include "harness/git/commits.h"
#include "harness/git/git.h"
#include "harness/git/sources.h"
#include "harness/model/notices.h"
#include "harness/process/starting/started_program.h"
#include "harness/support/hash_text.h"
#include "harness/support/secrets.h"

namespace harness {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view in_place_key_prefix = "in-place-";  // A key is this prefix, a content hash, and the commit.
constexpr std::size_t hash_size = 32;

// Returns the part of a build's key that identifies its content, without the commit.
std::string content_key(const std::string& key) { return key.substr(0, in_place_key_prefix.size() + hash_size); }

std::string executable_of(const SuiteSpec& suite) {
  return (fs::path(suite.folder) / program_path(suite.command)).string();
}

// Whether the file is documentation or repository configuration, which can't affect a build.
bool is_irrelevant_to_build(const fs::path& path) {
  static const std::set<std::string> extensions = {".adoc", ".md", ".rst"}, folders = {".github", ".gitlab"};
  return extensions.contains(path.extension().string()) || folders.contains(path.begin()->string()) ||
         path.stem() == "LICENSE" || path.filename() == ".gitignore";
}

// Whether two commits produce the same build.
bool have_same_build_inputs(const std::string& a, const std::string& b, const std::string& folder) {
  const ShellResult names = git("diff --name-only " + a + " " + b, folder, {}, 60, Command::Keep::whole);
  std::istringstream lines(names.output);
  for (std::string line; std::getline(lines, line);) {
    if (!is_irrelevant_to_build(line)) return false;
  }
  return names.exit == 0;
}

std::optional<Finding> other_commit_warning(const std::vector<SuiteSpec>& suites, Store& store, const Build& build) {
  std::int64_t built_ns = 0;
  for (const SuiteSpec& suite : suites) {
    if (!fs::is_regular_file(executable_of(suite))) return std::nullopt;
    built_ns = std::max(built_ns, changed_ns(executable_of(suite)));
  }
  for (const Session& session : store.sessions()) {
    if (!session.head || !session.head->key.starts_with(content_key(build.key)) || session.started_ns < built_ns)
      continue;
    const std::string earlier_commit = session.head->commit;
    if (earlier_commit.empty() || earlier_commit == build.commit ||
        have_same_build_inputs(earlier_commit, build.commit, suites[0].folder))
      continue;
    return notices::doubtful_commit(program_path(suites[0].command), session.id, short_commit(earlier_commit),
                                    short_commit(build.commit));
  }
  return std::nullopt;
}

// Returns what the build made for a suite that an interpreter or a shell starts: its artefacts, and the ignored files
// that its command names.
std::vector<std::string> other_built_files(const SuiteSpec& suite) {
  std::vector<std::string> patterns;
  for (const std::string& argument : std::span(suite.command).subspan(1)) {
    std::istringstream words(argument);
    std::error_code error;
    for (std::string word; words >> word;) {
      if (fs::is_regular_file(fs::path(suite.folder) / word, error)) patterns.push_back(word);
    }
  }
  const std::optional<Config> config =
      suite.folder.empty() ? std::nullopt : read_config(suite.folder, WithoutSuites::accepted);
  if (config && config->of_suite.contains(suite.name))
    std::ranges::copy_if(config->of_suite.at(suite.name).artefacts, std::back_inserter(patterns),
                         [](const std::string& pattern) { return fs::path(pattern).has_extension(); });
  if (patterns.empty()) return {};
  std::string arguments = "ls-files -z --others --ignored --exclude-standard --";
  for (const std::string& pattern : patterns) arguments += " " + harness::quoted(":(glob)" + pattern);
  const ShellResult listed = git(arguments, suite.folder, {}, 60, Command::Keep::whole);
  return listed.exit == 0 ? split_at_nul(listed.output) : std::vector<std::string>();
}

std::optional<Finding> stale_program_warning(const std::vector<SuiteSpec>& suites) {
  for (const SuiteSpec& suite : suites) {
    const std::string changed = changed_since_built(executable_of(suite));
    if (!changed.empty()) return notices::stale_program(program_path(suite.command), changed);
    if (fs::is_regular_file(executable_of(suite))) continue;
    for (const std::string& file : other_built_files(suite)) {
      const std::string source = changed_since_built(fs::path(suite.folder) / file);
      if (!source.empty()) return notices::stale_program(file, source);
    }
  }
  return std::nullopt;
}

// Returns the file's own hash. An argument may be an input of many gigabytes, so it's read in pieces.
std::string add_file_to_hash(const fs::path& path, XXH3_state_t* all) {
  const std::unique_ptr<XXH3_state_t, decltype(&XXH3_freeState)> own(XXH3_createState(), XXH3_freeState);
  XXH3_128bits_reset(own.get());
  std::ifstream file(path, std::ios::binary);
  for (char part[1 << 16]; file.read(part, sizeof part), file.gcount() > 0;) {
    for (XXH3_state_t* state : {all, own.get()}) XXH3_128bits_update(state, part, std::size_t(file.gcount()));
  }
  return hash_text(XXH3_128bits_digest(own.get()));
}

}  // namespace

Build build_in_place(const std::string& label, const std::string& folder,
                     const std::vector<std::vector<std::string>>& commands, const std::string& store) {
  XXH3_state_t* state = XXH3_createState();
  XXH3_128bits_reset(state);
  nlohmann::json files = nlohmann::json::array();
  std::string fingerprint;  // independent of location: the hash of each executable, and its arguments
  bool all_executables_exist = !commands.empty();
  for (const auto& command : commands) {
    const std::size_t program_at = program_index(command);
    for (const std::string& argument : command) {
      XXH3_128bits_update(state, argument.data(), argument.size() + 1);
      const bool is_executable = &argument == &command[program_at];
      const std::string file = is_executable ? program_path(command) : argument;
      const fs::path path = folder.empty() ? fs::path(file) : fs::path(folder) / file;
      if (!is_executable) fingerprint += argument + '\0';
      std::error_code ignored;
      if (!fs::is_regular_file(path, ignored)) {
        all_executables_exist = all_executables_exist && !is_executable;
        continue;
      }
      fingerprint += add_file_to_hash(path, state);
      files.push_back(file);
    }
  }
  const XXH128_hash_t hash = XXH3_128bits_digest(state);
  XXH3_freeState(state);
  Build build;
  build.label = masked(label);
  build.key = std::string(in_place_key_prefix) + hash_text(hash);
  build.details =
      nlohmann::json{{"files", files}, {"runs", all_executables_exist ? hash_text(fingerprint) : ""}}.dump();
  const Named commit = named_commit(folder, "HEAD");
  const std::string root = git("rev-parse --show-toplevel", folder).output;
  // A bare command only belongs to the current commit if it starts a file in this work tree.
  const bool belongs_to_work_tree =
      !folder.empty() || std::any_of(files.begin(), files.end(), [&](const nlohmann::json& file) {
        std::error_code ignored;
        return lies_in(root, fs::weakly_canonical(file.get<std::string>(), ignored));
      });
  if (belongs_to_work_tree && !commit.id.empty()) {
    build.commit = commit.id;
    build.commit_time_s = commit.time_s;
    build.details = with_commit_name(build.details, folder, commit.id);
    build.dirty = is_changed(folder, store);
    build.key += build.commit.substr(0, 12) + (build.dirty ? "+" : "");
  }
  return build;
}

bool run_the_same(const Build& a, const Build& b) {
  const auto fingerprint_of = [](const Build& build) {
    return nlohmann::json::parse(build.details).value("runs", std::string());
  };
  return !fingerprint_of(a).empty() && fingerprint_of(a) == fingerprint_of(b);
}

std::optional<Finding> leave_out_doubtful_commit(const std::vector<SuiteSpec>& suites, Store& store, Build& build) {
  if (build.commit.empty()) return std::nullopt;
  std::optional<Finding> warning = stale_program_warning(suites);  // This warning is the more specific one.
  if (!warning) warning = other_commit_warning(suites, store, build);
  if (!warning) return std::nullopt;
  build.label = program_path(suites[0].command);
  build.key = content_key(build.key);
  build.commit.clear();
  build.commit_time_s.reset();
  nlohmann::json details = nlohmann::json::parse(build.details);
  details.erase("subject"), details.erase("author");
  build.details = details.dump();
  build.dirty = false;
  return warning;
}

}  // namespace harness
