#include "harness/unchanged/unread.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <future>
#include <limits>
#include <optional>

#include "harness/launches/groups.h"
#include "harness/suite/opened_files.h"
#include "harness/unchanged/ran_functions.h"
#include "harness/unchanged/unentered.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// What one process of a version did. Paths go from the folder of its build.
struct Trial {
  std::set<std::string> files = {}, folders = {};
  RanFunctions functions = {};

  bool may_depend_on(const std::string& file) const {
    // Who lists a folder may open its files one after the other, long after a trial has ended. Python lists folders to
    // find modules.
    const bool is_listed = !file.ends_with(".py") && folders.contains(fs::path("./" + file).parent_path());
    return is_listed || files.contains(file);
  }
};

std::optional<Trial> try_once(const Arm& arm, std::vector<Benchmark> benchmarks, const std::string& folder) {
  if (benchmarks.empty()) return std::nullopt;
  LaunchRequest request;
  request.benchmarks = std::move(benchmarks);
  request.lane_arguments = arm.lane_arguments;
  request.min_time_s = trial_s;
  const PreparedLaunch prepared(arm.suite, arm.listing, std::move(request));
  const TemporaryFolder temporary;
  const std::string functions = temporary.path + "/functions", root = fs::canonical(folder);
  Command command = prepared.command();
  record_functions(command, functions, root);
  const WatchedRun run = watched_run(command, arm.suite.limit_s, {root});
  if (!run.has_succeeded) return std::nullopt;
  Trial trial{.functions = ran_functions(functions)};
  for (const std::string& file : run.files) {
    for (const fs::path path : {file, source_of(file)}) trial.files.insert(path.lexically_relative(root));
  }
  for (const std::string& listed : run.folders) {
    if (listed.starts_with(root)) trial.folders.insert("." + listed.substr(root.size()));
  }
  return trial;
}

// The trial only sees the file that a link leads to, and writes one path a line.
bool is_visible(const std::string& file, const std::array<std::string, 2>& folders) {
  const auto is_link = [&](const std::string& folder) { return fs::is_symlink(folder + "/" + file); };
  return std::ranges::none_of(folders, is_link) && file.find('\n') == std::string::npos;
}

// For benchmarks that one process can run.
std::vector<Unread> unread_by(const std::vector<const Reader*>& group, const std::array<std::string, 2>& folders,
                              std::launch at_once) {
  const Arm &base_arm = *group[0]->task->base_arm, &head_arm = *group[0]->task->head_arm;
  std::vector<Benchmark> of_base, of_head;
  for (const Reader* reader : group) {
    of_base.push_back(reader->task->base);
    of_head.push_back(reader->task->head);
  }
  std::vector<Unread> found(group.size());
  auto meanwhile = std::async(at_once, [&] { return try_once(base_arm, of_base, folders[0]); });
  const std::optional<Trial> head = try_once(head_arm, of_head, folders[1]), base = meanwhile.get();
  if (!base || !head) return found;
  const RanFunctions &before = base->functions, &now = head->functions;
  // If a file was read as text in a later run, its functions are missing there, and would look unchanged.
  const auto has_same_files = [&](const RanFunctions& again) {
    return std::ranges::all_of(group[0]->files,
                               [&](const std::string& file) { return again.has_file(file) || !now.has_file(file); });
  };
  const std::set<std::string> clean = entering_nothing_altered(before, now, [&](const std::set<std::string>& names) {
    std::vector<Benchmark> left = of_head;
    std::erase_if(left, [&](const Benchmark& b) { return !names.contains(b.suite_name); });
    const RanFunctions again = try_once(head_arm, left, folders[1]).value_or(Trial()).functions;
    return has_same_files(again) ? again : RanFunctions();
  });
  for (std::size_t i = 0; i < group.size(); ++i) {
    const std::string& name = of_head[i].suite_name;
    for (const std::string& file : group[i]->files) {
      const bool is_used = base->may_depend_on(file) || head->may_depend_on(file);
      const bool runs_the_same = clean.contains(name) && before.has_file(file) && now.has_file(file);
      if (is_visible(file, folders) && (!is_used || runs_the_same)) found[i].files.insert(file);
    }
    found[i].changed = now.names_of(altered_functions_of(name, before, now));
  }
  return found;
}

}  // namespace

bool can_watch(const Task& task) {
  const auto is_fit = [](const Arm* arm) {
    return !is_whole_program(arm->suite.kind) && !arm->listing.declared && arm->listing.lane != "node";
  };
  return is_fit(task.base_arm) && is_fit(task.head_arm);
}

std::vector<Unread> unread_files(const std::vector<Reader>& readers, const std::array<std::string, 2>& folders,
                                 Tools& tools, Deadline end, std::size_t most_cores) {
  tools.listener.say(
      readers.size() == 1
          ? fmt::format("trial  running {} once, to see whether it uses changed files", readers[0].task->base.name)
          : fmt::format("trial  running {} benchmarks once, to see which of them use changed files", readers.size()));
  std::vector<Unread> found(readers.size());
  std::size_t done = 0;
  for (const std::vector<std::size_t>& members :
       groups_of(readers, [](const Reader& one) -> const Task& { return *one.task; })) {
    if (seconds_until(tools.launcher, end) <= 0) break;
    std::vector<const Reader*> group;
    group.reserve(members.size());
    for (const std::size_t i : members) group.push_back(&readers[i]);
    tools.listener.show(double(done) / double(readers.size()), std::numeric_limits<double>::infinity(),
                        "trying " + group[0]->task->base.name);
    std::vector<Unread> unread = unread_by(group, folders, most_cores > 1 ? std::launch::async : std::launch::deferred);
    for (std::size_t i = 0; i < members.size(); ++i) found[members[i]] = std::move(unread[i]);
    done += members.size();
  }
  return found;
}

}  // namespace harness
