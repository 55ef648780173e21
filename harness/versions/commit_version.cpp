#include "harness/versions/commit_version.h"

#include <algorithm>
#include <filesystem>

#include "harness/builds/data_files.h"
#include "harness/config/module_sizes.h"
#include "harness/process/starting/started_program.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/target_suites.h"

namespace harness {
namespace {

// Data belongs to the user's checkout rather than to a commit, so the newer list applies to both versions. An older
// commit may name data that's gone by now.
void add_current_data(std::vector<std::string>& data, const std::vector<std::string>& current,
                      const Repository& repository) {
  std::erase_if(data, [&](const std::string& pattern) { return data_named_by(pattern, repository).empty(); });
  for (const std::string& pattern : current) {
    if (std::ranges::find(data, pattern) == data.end()) data.push_back(pattern);
  }
}

// A benchmark that runs git can read any file of its commit without opening it. These entries make it count as changed.
void add_git_files(Manifest& manifest, const Repository& repository, const Checkout& checkout) {
  const ManifestEntry state = {.hash = "f" + repository.git_state(checkout)};
  for (const std::string& folder : Repository::git_folders(checkout, "")) {
    for (const char* name : {"/HEAD", "/index"}) manifest[folder.substr(1) + name] = state;
  }
}

std::vector<SuiteSpec> with_size_suites(std::vector<SuiteSpec> suites, const Manifest& manifest,
                                        const std::filesystem::path& root, const std::filesystem::path& project) {
  for (const auto& [path, entry] : manifest) {
    if (entry.is_tracked || entry.type != ManifestEntry::Type::file || !is_own_module(root, path)) continue;
    const std::string module = std::filesystem::path(path).lexically_proximate(project);
    if (!std::ranges::contains(suites, module, &SuiteSpec::name)) suites.push_back(size_suite_of(module));
  }
  return suites;
}

}  // namespace

Config config_of(Repository& repository, const Checkout& checkout, const std::optional<Config>& fallback,
                 bool& was_absent) {
  was_absent = false;
  if (const auto text = repository.file_of(checkout, "bench.toml")) {
    // `init` writes a file without suites for a project that has no benchmarks yet.
    const auto if_no_suites = fallback ? WithoutSuites::accepted : WithoutSuites::refused;
    Config config = parse_config(*text, checkout.label + ":bench.toml", "", if_no_suites);
    if (fallback) add_current_data(config.build.data, fallback->build.data, repository);
    if (!config.suites.empty()) return config;
  }
  was_absent = true;
  if (fallback && !fallback->suites.empty()) return *fallback;
  const std::string version = checkout.label == "work tree" ? "the work tree" : "commit '" + checkout.label + "'";
  if (fallback) {
    throw Error(Exit::usage,
                "neither the bench.toml here nor that of " + version +
                    " has a [[suite]], so there is nothing to measure; add one with the name and the command of your "
                    "benchmark",
                Setting::no_suites);
  }
  throw Error(Exit::usage, version +
                               " has no bench.toml with its build commands; write one: swarmperf init; two "
                               "executables can be compared without one: swarmperf ab OLD NEW");
}

std::vector<SuiteSpec> started_in(std::vector<SuiteSpec> suites, const std::string& folder) {
  suites = without_target_suites(std::move(suites));
  for (SuiteSpec& suite : suites) {
    suite.folder = folder;
    Command command;
    command.arguments = suite.command;
    command.folder = folder;
    const StartedProgram started = started_program(command);
    // Using a layout means replacing the argument that names the program, and `env -S` has no such argument.
    if (suite.command[program_index(suite.command)] == started.program)
      suite.layouts = layouts_of(started.folder, started.program);
  }
  return suites;
}

Version built_version(Repository& repository, const Checkout& checkout, const Config& config, Layout layout,
                      const std::function<void(const std::string&)>& say) {
  const Built built = build_ref(repository, checkout, config, layout, say);
  VersionFolders folders{.root = repository.build_folder(built.build.key),
                         .own_build = repository.source_folder(built.build.key),
                         .cache = std::filesystem::path(repository.lock_file()).parent_path(),
                         .checkout = repository.root()};
  if (!std::filesystem::exists(folders.own_build)) folders.own_build.clear();
  for (const std::string& pattern : config.build.data) {
    for (const std::filesystem::path& path : data_named_by(pattern, repository)) folders.data.insert(path);
  }
  std::optional<Manifest> manifest = read_manifest(folders.root);
  if (!manifest)
    throw Error(Exit::store, manifest_file(folders.root) + " is damaged; delete it, and the commit is built again");
  const std::filesystem::path project = std::filesystem::path(built.folder).lexically_relative(folders.root);
  const std::vector<SuiteSpec> suites = with_size_suites(config.suites, *manifest, folders.root, project);
  add_git_files(*manifest, repository, checkout);
  auto footprints = std::make_shared<Footprints>(std::move(folders), std::move(*manifest));
  footprints->restore = built.restore;
  footprints->cached_build = built.cached;
  return {built.build, started_in(suites, built.folder), std::move(footprints)};
}

bool is_commit_specific(const Error& error) {
  return error.exit == Exit::build || error.exit == Exit::usage || error.exit == Exit::benchmark;
}

std::string commit_failure_reason(const Error& error) {
  return error.exit == Exit::build ? "it does not build" : error.what();
}

}  // namespace harness
