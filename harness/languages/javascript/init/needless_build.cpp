#include "harness/languages/javascript/init/needless_build.h"

#include <algorithm>
#include <regex>

#include "harness/languages/javascript/init/npm_scripts.h"
#include "harness/process/adapter.h"
#include "harness/process/opened_files.h"
#include "harness/process/private_folders.h"
#include "harness/support/temporary.h"

namespace setup {
namespace {

// A project may commit what it builds, and an incremental build then leaves those files alone.
bool may_be_committed_output(const std::string& file) {
  static const std::regex compiled(R"(\.([cm]?js|node|wasm)$)"), source(R"((^|/)src/|\.config\.[cm]?js$)");
  return std::regex_search(file, compiled) && !std::regex_search(file, source) && !is_for_vitest(file);
}

}  // namespace

bool reads_only_sources(const FoundSuite& suite, const std::set<std::string>& files,
                        std::filesystem::file_time_type build_start) {
  if (suite.kind != harness::SuiteKind::vitest || !suite.problem.empty() || !harness::can_trace_files()) return false;
  const harness::SuiteSpec spec = spec_of(suite);
  const harness::TemporaryFolder folder;
  const std::string root = std::filesystem::current_path();
  harness::Command command;
  command.arguments = spec.command;
  harness::use_own_folders(command, spec);
  harness::adapter_of(spec.kind).ask({.answer = folder.path + "/answer"}, command);
  const harness::WatchedRun run = harness::watched_run(command, spec.limit_s, {root});
  return run.has_succeeded && run.blind_spot.empty() && std::ranges::all_of(run.files, [&](const std::string& path) {
           if (!path.starts_with(root + "/") || path.find("/node_modules/", root.size()) != std::string::npos)
             return true;
           std::error_code is_gone;  // Vite writes its compiled settings to a temporary file.
           const auto written = std::filesystem::last_write_time(path, is_gone);
           const std::string file = path.substr(root.size() + 1);
           return is_gone || (files.contains(file) && written < build_start && !may_be_committed_output(file));
         });
}

}  // namespace setup
