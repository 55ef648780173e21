#include "harness/versions/version_pair.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/gate/policy.h"
#include "harness/git/commits.h"
#include "harness/git/sources.h"
#include "harness/git/unfetched_submodules.h"
#include "harness/model/listener.h"
#include "harness/model/notice.h"
#include "harness/model/notices.h"
#include "harness/model/review_notices.h"
#include "harness/process/language.h"
#include "harness/process/protocol/runtime_traits.h"
#include "harness/process/starting/shell.h"
#include "harness/process/starting/started_program.h"
#include "harness/process/tracing/opened_files.h"
#include "harness/support/input_limits.h"
#include "harness/text/command_pair.h"
#include "harness/versions/accepted_by_files.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/cache_in_project.h"
#include "harness/versions/command_edits.h"
#include "harness/versions/commit_version.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/first_runs.h"
#include "harness/versions/in_place_build.h"
#include "harness/versions/local_build.h"
#include "harness/versions/local_rebuild.h"
#include "harness/versions/module_pairs.h"
#include "harness/versions/needed_suites.h"
#include "harness/versions/pinned_runtimes.h"
#include "harness/versions/preflight.h"
#include "harness/versions/python_environments.h"
#include "harness/versions/unregistered_benchmarks.h"
#include "harness/versions/unused_changes.h"
#include "harness/versions/version_isolation.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr Notice<> untraced_versions{
    "W115",
    "this system doesn't allow ptrace, so swarmperf can't see whether a benchmark reads files of the other version, "
    "for example from your checkout; allow it: docker run --cap-add SYS_PTRACE",
    {}};

bool any_shuffled(const Version& side) {
  return std::any_of(side.suites.begin(), side.suites.end(),
                     [](const SuiteSpec& suite) { return !suite.layouts.empty(); });
}

bool is_linked(const SuiteSpec& suite) { return language_of(suite.kind).is_linked; }

// Warns about executables that should have been linked in several orders, but weren't.
void warn_if_unshuffled(const Version& side, std::vector<Finding>& findings) {
  for (const SuiteSpec& suite : side.suites) {
    const std::string executable = program_path(suite.command);
    if (!is_linked(suite) || !suite.layouts.empty()) continue;
    if (suite_runs_python(suite)) continue;  // An environment's interpreter isn't linked by the project.
    const bool is_built =
        fs::path(executable).is_relative() && fs::is_regular_file(fs::path(suite.folder) / executable);
    // Other compilers give the programs behind a script a fixed alignment.
    if (!is_built && !has_random_alignment(suite.kind)) continue;
    const std::string why = is_built ? layouts_obstacle(suite.folder, executable)
                                     : "a suite has to start the program itself, as those of `swarmperf init` do";
    const Finding finding =
        why.empty() ? notices::unshuffled(executable) : notices::unshuffled_because(executable, why);
    if (std::find(findings.begin(), findings.end(), finding) == findings.end()) findings.push_back(finding);
  }
}

// Commands and folders are measured as they are. `side` names them in messages.
Version from_command(const std::string& line, const char* side, const MeasurementOptions& measuring,
                     const std::string& store) {
  const SuiteSpec suite = suite_of(line, side, measuring);
  Version version;
  version.build = build_in_place(line, "", {suite.command}, store);
  version.suites = {suite};
  return version;
}

// A command is a single benchmark that is named after the command, but two commands need a common name to be compared.
void give_common_name(SuiteSpec& base, SuiteSpec& head) {
  if (base.kind == SuiteKind::server) base.name = head.name = "server";  // /cpu or /wall is appended later
  if (base.name != head.name) base.name = head.name = command_pair_name(base.name, head.name);
}

// One program has one layout, and the layout of an installed program is part of what the user compares.
bool are_two_own_programs(const SuiteSpec& base, const SuiteSpec& head) {
  const std::string old_program = program_path(base.command), new_program = program_path(head.command);
  const auto is_installed = [](const SuiteSpec& suite, const std::string& program) {
    return is_whole_program(suite.kind) && program.find('/') == std::string::npos;
  };
  return old_program != new_program && !is_installed(base, old_program) && !is_installed(head, new_program);
}

Version from_folder(const std::string& folder, const Config& config, const char* side, const std::string& store) {
  if (!fs::is_directory(folder))
    throw Error(Exit::usage, fmt::format("{} build {}: folder not found", side, folder), Setting::builds);
  Version version;
  version.suites = started_in(config.suites, fs::absolute(folder).string());
  std::vector<std::vector<std::string>> commands;
  for (const SuiteSpec& suite : version.suites) commands.push_back(suite.command);
  version.build = build_in_place(folder, fs::absolute(folder).string(), commands, store);
  return version;
}

std::vector<Acknowledgement> acknowledgements_of(Repository& repository, const Checkout& checkout) {
  const auto text = repository.file_of(checkout, acknowledgements_path);
  if (!text) return {};
  return parse_acknowledgements(*text, checkout.label + ":" + acknowledgements_path);
}

// If neither side is a commit, the project's current files provide the policy for both.
void read_policy_here(const std::string& project, VersionPair& sides) {
  const Config config = *read_config(project, WithoutSuites::accepted);
  sides.policy = config.policy;
  sides.renames = config.renames;
  const std::string path = project + "/" + acknowledgements_path;
  if (const auto text = limited_file(path)) sides.policy.acknowledgements = parse_acknowledgements(*text, path);
}

// Returns the words to search for in the sources, to see whether a filter can match anything.
std::vector<std::string> search_words_of(const Filter& filter) {
  constexpr std::size_t min_word_length = 3;
  std::vector<std::string> words;
  for (const std::string& pattern : filter.patterns()) {
    if (pattern.starts_with('!')) continue;
    std::string word;
    for (const char c : pattern + " ") {
      if (std::isalnum(static_cast<unsigned char>(c)) || c == '_') {
        word += c;
      } else {
        if (word.size() >= min_word_length) words.push_back(word);
        word.clear();
      }
    }
  }
  return words;
}

// It's cheaper to notice a typo in a filter before anything is built. Macros may assemble benchmark names, so this only
// prints a note.
void warn_about_filter_typo(const Filter& filter, Repository& repository, const Checkout& head, Tools& tools) {
  const std::vector<std::string> words = search_words_of(filter);
  if (!filter.includes() || words.empty() || has_local_build(tools)) return;  // preflight.h checks local builds
  std::vector<std::string> known_names;
  for (const StoredSeries& s : tools.store.history().series()) {
    if (filter.matches(s.series.benchmark)) return;
    known_names.push_back(s.series.benchmark);
  }
  if (repository.mentions(head, words)) return;
  const std::string suggestion = did_you_mean(filter.patterns().front(), known_names);
  tools.listener.say(
      fmt::format("note: nothing in this project is called '{}'{}; it's built all the same, to make sure",
                  fmt::join(words, "', '"), suggestion.empty() ? "" : "; did you mean '" + suggestion + "'?"));
}

// Whether two versions run the same commands, so that they have the same benchmarks unless their sources changed.
bool have_same_commands(const std::vector<SuiteSpec>& a, const std::vector<SuiteSpec>& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](const SuiteSpec& one, const SuiteSpec& other) { return one.command == other.command; });
}

// Removes the artefacts that exist only in the new version's tree, such as the data of a new benchmark, because no
// build can produce them.
void remove_new_artefacts(BuildRecipe& build, Repository& repository, const Checkout& base, const Checkout& head) {
  const std::set<std::string> base_files = repository.files_of(base), head_files = repository.files_of(head);
  std::vector<std::string> remaining = build.artefacts;
  std::erase_if(remaining, [&](const std::string& artefact) {
    std::string path = (fs::path(repository.inside()) / artefact).lexically_normal();
    if (path.ends_with('/')) path.pop_back();  // `init` ends folders with a slash.
    const std::string folder = path + "/";
    const auto has_artefact = [&](const std::set<std::string>& files) {
      const auto next = files.lower_bound(folder);
      return files.contains(path) || (next != files.end() && next->starts_with(folder));
    };
    return has_artefact(head_files) && !has_artefact(base_files);
  });
  build.artefacts = std::move(remaining);
}

// Builds an old version with the new version's bench.toml, which may list suites that the change added.
Version built_without_new_suites(Repository& repository, const Checkout& base, Config config, Layout layout,
                                 const std::function<void(const std::string&)>& say, std::vector<Finding>& findings) {
  for (;;) {
    try {
      return built_version(repository, base, config, layout, say);
    } catch (const FailedBuild& error) {
      std::optional<Config> remaining = without_unbuilt(config, error.unbuilt);
      if (!remaining) throw;
      for (const SuiteSpec& suite : config.suites) {
        if (std::ranges::find(remaining->suites, suite.name, &SuiteSpec::name) != remaining->suites.end()) continue;
        const std::string why = "suite " + suite.name + " doesn't build there, so its benchmarks count as new";
        say("note: base: " + why);
        findings.push_back(notices::unlisted_side(suite.name, "base", why));
      }
      config = std::move(*remaining);
    }
  }
}

VersionPair from_refs(const Request& request, Repository repository, Tools& tools) {
  const auto say = [&](const std::string& line) { tools.listener.say(line); };
  const std::string project = find_project(".");
  Checkout head = repository.resolve(request.head.text);
  const DefaultBase chosen_base = request.base.text.empty() ? repository.default_base(request.has_only_unused_changes)
                                                            : DefaultBase{request.base.text, ""};
  const Checkout base = repository.resolve(chosen_base.ref);
  const Checkout real_base = request.broken_base.empty() ? base : repository.resolve(request.broken_base);
  if (request.head_files_from)
    head = repository.with_files_of(head, repository.resolve(*request.head_files_from), request.head_files);
  if (request.skips_broken_commits) head = repository.with_changes(base, real_base, head, request.skips_conflicts);
  if (const std::string settings = changed_settings_above_cache(repository, base, head); !settings.empty()) {
    Repository outside = with_cache_outside(repository, tools.store.path(), settings);
    say(
        fmt::format("note: the cache is inside your checkout, where both versions would find the same {}, so they're "
                    "built in {}",
                    settings, fs::path(outside.lock_file()).parent_path().parent_path().string()));
    return from_refs(request, std::move(outside), tools);
  }
  // A gate that gives both versions the same benchmark files comes here a second time.
  if (request.base.text.empty() && request.head_files.empty() && head.dirty && base.commit == head.commit &&
      !may_all_be_unused(repository.root(), tools.store.path()))
    name_uncommitted_changes(repository.root(), tools);

  VersionPair sides;
  std::optional<Config> local_config;
  // Commits have a bench.toml of their own.
  const auto without_suites = request.head.text.empty() ? WithoutSuites::refused : WithoutSuites::accepted;
  if (!project.empty()) local_config = read_config(project, without_suites);
  bool head_lacks_config = false, base_lacks_config = false;
  const std::set<std::string> unneeded =
      local_config ? needless_suites(*local_config, request.measuring, tools) : std::set<std::string>();
  const Config whole_head = config_of(repository, head, local_config, head_lacks_config);
  const Config whole_base = config_of(repository, base, whole_head, base_lacks_config);
  const Layout likely_layout = layout_of(request, in_force(whole_base.policy, request));
  const Config head_config = without_unless_built(whole_head, unneeded, repository, head, likely_layout);
  Config base_config = without_unless_built(whole_base, unneeded, repository, base, likely_layout);
  if (std::ranges::count(request.head_files, "bench.toml") > 0) take_commands(base_config, head_config);
  Policy head_policy = head_config.policy;
  head_policy.acknowledgements = acknowledgements_of(repository, head);
  bool is_absent = false;
  sides.policy = request.broken_base.empty() ? base_config.policy
                                             : config_of(repository, real_base, head_config, is_absent).policy;
  sides.policy.acknowledgements = acknowledgements_of(repository, real_base);
  sides.findings = gate::policy_edits(sides.policy, head_policy);
  if (request.kind == SessionKind::gate) {
    for (Finding& problem : add_accepted_files(sides.policy, repository, real_base, head))
      sides.findings.push_back(std::move(problem));
    for (const std::string& line : message_lines_starting(".", real_base.commit, head.commit, "Accept-Slowdown:"))
      sides.findings.push_back(notices::message_accepts_nothing("", line));
  }
  if (!chosen_base.remark.empty()) sides.findings.push_back(notices::part_of_branch("", chosen_base.remark));
  sides.renames = head_config.renames;
  if (base_lacks_config) {
    sides.findings.push_back(
        (head_lacks_config ? notices::policy_of_work_tree : notices::policy_of_change)("bench.toml"));
  }
  const Layout layout = layout_of(request, in_force(sides.policy, request));
  warn_about_filter_typo(request.measuring.filter, repository, head, tools);
  // Build head first, so that a mistyped filter is noticed before base is built.
  sides.head = built_version(repository, head, head_config, layout, say);
  if (request.measuring.filter.includes()) {
    std::vector<UnlistedSuite> reported_later;
    const auto arms = arms_of(tools.launcher, sides.head.suites, request.measuring.lanes, &reported_later);
    if (!any_matches(arms, request.measuring.filter)) {
      const std::vector<std::string> words = search_words_of(request.measuring.filter);
      const bool may_be_in_base = !reported_later.empty() || words.empty() ||
                                  !have_same_commands(base_config.suites, head_config.suites) ||
                                  repository.differ_in(base, head, words);
      if (!may_be_in_base) refuse_unmatched(arms, request.measuring.filter);
      say("no benchmark of the new version matches the filter; building the old one to see if it does");
    }
  }
  Checkout base_to_build = base;
  if (!request.head_files.empty()) {
    base_to_build = repository.with_files_of(base, head, request.head_files);
    say(fmt::format("both versions get the new {}", fmt::join(request.head_files, ", ")));
  }
  try {
    if (base_lacks_config) {
      Config borrowed_config = base_config;
      remove_new_artefacts(borrowed_config.build, repository, base_to_build, head);
      sides.base =
          built_without_new_suites(repository, base_to_build, std::move(borrowed_config), layout, say, sides.findings);
    } else {
      sides.base = built_version(repository, base_to_build, base_config, layout, say);
    }
  } catch (const Error& error) {
    if (error.exit == Exit::build && !request.head_files.empty()) {
      throw Error(Exit::build, fmt::format("the old version does not build with these files of the new one: {}\n{}",
                                           fmt::join(request.head_files, ", "), error.what()));
    }
    if (error.exit != Exit::build) throw;
    if (!base_lacks_config) throw Error(error.exit, error.what(), Setting::old_version);
    const bool has_file = repository.file_of(base, "bench.toml").has_value();
    const std::string first_commit = has_file ? "" : repository.first_commit_with("bench.toml");
    throw Error(
        Exit::incomparable,
        fmt::format("base {} has no bench.toml{}, and does not build with the one of {}{}\n{}", base.label,
                    has_file ? " that measures anything" : "", head_lacks_config ? "the work tree" : "this change",
                    first_commit.empty() ? "" : "; the first commit that has one is " + first_commit, error.what()),
        Setting::old_version);
  }
  sides.is_one_build = sides.base.build.key == sides.head.build.key;
  const bool is_checked_out = request.head.text.empty() || request.head.text == "HEAD";
  sides.commits = judged_commits(repository.root(), base.commit, head.commit, is_checked_out);
  if (!sides.is_one_build) {
    // Other commands skip a commit that can't be built, and go on.
    if (const std::string unfetched = explain_unfetched_changes(repository, base, head); !unfetched.empty())
      throw Error(request.kind == SessionKind::gate ? Exit::no_verdict : Exit::build, unfetched);
    compare_python_packages(sides, repository, base_to_build, head, tools.listener);
    refuse_ignored_runtime_pins(sides, repository.inside());
    sides.edited =
        EditedFunctions(repository.source_changes(base_to_build, head),
                        [&](const std::vector<std::string>& words) { return repository.sources_with(head, words); });
    for (auto& [from, to] : repository.moved_files(base_to_build, head)) sides.moved_files.push_back({from, to});
    sides.added_benchmarks = added_benchmarks(repository.additions(base, head, benchmark_source_pathspecs()));
    for (Version* side : {&sides.base, &sides.head}) limit_launches(request.measuring, side->suites);
    for (const Language& language : all_languages()) {
      if (language.check_commits != nullptr) language.check_commits(sides, repository, base_to_build, head);
    }
    const BuiltCommit commits[] = {{&sides.base, &base_to_build}, {&sides.head, &head}};
    const std::string installed = ensure_isolation(commits, repository, selection_of(request, sides), request.measuring,
                                                   tools.launcher, tools.listener, !request.all, request.can_restart);
    add_first_runs(sides.base, sides.head, tools);
    if (!can_trace_files()) sides.findings.push_back(untraced_versions(""));
    if (!installed.empty()) {
      tools.listener.remark(
          fmt::format("note: a suite reads {}, which npm installed and this change isn't in; to measure the change, "
                      "import the file by a path relative to the benchmark",
                      installed));
    }
  }
  sides.layout = "as-built";
  if (layout == Layout::as_built) return sides;
  for (const Version* side : {&sides.base, &sides.head}) warn_if_unshuffled(*side, sides.findings);
  sides.layout = any_shuffled(sides.base) && any_shuffled(sides.head) ? "shuffled" : "aligned";
  return sides;
}

VersionPair from_isolated_refs(const Request& request, Tools& tools) {
  try {
    return from_refs(request, repository_here(tools.store.path()), tools);
  } catch (const NeedsSeparateFolders& why) {
    tools.listener.say(std::string("note: ") + why.what());
    return from_refs(request, repository_here(tools.store.path()), tools);
  }
}

// Uses existing executables or builds. Nothing is compiled, so their layout is fixed.
VersionPair from_existing_builds(const Request& request, Tools& tools) {
  VersionPair sides;
  const std::string project = find_project("."), store = tools.store.path();
  const bool are_commands = request.base.kind == Source::Kind::command;
  if (!project.empty()) read_policy_here(project, sides);
  std::optional<Version> built;
  if (are_commands) {
    sides.base = from_command(request.base.text, "base", request.measuring, store);
    sides.head = from_command(request.head.text, "head", request.measuring, store);
    if (is_whole_program(request.measuring.suite_kind)) give_common_name(sides.base.suites[0], sides.head.suites[0]);
    sides.policy.tags.clear();
    if (are_two_own_programs(sides.base.suites[0], sides.head.suites[0])) sides.unlike_layouts = "executable";
  } else {
    if (project.empty())
      throw Error(Exit::usage,
                  "no bench.toml was found here or in a parent folder, so the benchmarks of a build are unknown; write "
                  "one: swarmperf init",
                  Setting::builds);
    const Config config = *read_config(project);
    if (!request.pair.empty() && request.head.text == project) built = build_work_tree("", request.measuring, tools);
    sides.base = built ? Version{built->build, built->suites} : from_folder(request.base.text, config, "base", store);
    sides.head = built ? sides.base : from_folder(request.head.text, config, "head", store);
    sides.unlike_layouts = "build";
  }
  const Build &base = sides.base.build, &head = sides.head.build;
  sides.is_one_build = (are_commands && base.key == head.key) || run_the_same(base, head);
  // A single build has a single layout, but two of its benchmarks are still at different addresses.
  const bool is_any_linked = std::any_of(sides.head.suites.begin(), sides.head.suites.end(), is_linked);
  if ((sides.is_one_build && request.pair.empty()) || !is_any_linked) sides.unlike_layouts.clear();
  sides.layout = any_shuffled(sides.base) && any_shuffled(sides.head) ? "shuffled" : "as-built";
  for (Version* side : {&sides.base, &sides.head}) {
    if (built) break;
    const std::string label = side->build.label;
    const std::optional<Finding> stale = leave_out_doubtful_commit(side->suites, tools.store, side->build);
    side->build.label = label;
    if (stale && side == &sides.head) sides.findings.push_back(*stale);  // The old version is meant to be old.
  }
  if (!sides.is_one_build && request.pair.empty()) {
    for (Version* side : {&sides.base, &sides.head}) limit_launches(request.measuring, side->suites);
    add_first_runs(sides.base, sides.head, tools);
  }
  // Identical executables have the same key, but the sides must remain two distinct builds.
  sides.base.build.key += "-base";
  sides.head.build.key += "-head";
  return sides;
}

}  // namespace

VersionPair prepare_versions(const Request& request, Tools& tools) {
  if (request.base.kind != request.head.kind)
    throw Error(Exit::usage, "both versions have to be of one kind: two commits, two build folders or two executables");
  VersionPair sides = request.base.kind == Source::Kind::ref ? from_isolated_refs(request, tools)
                                                             : from_existing_builds(request, tools);
  pair_modules(sides);
  if (!request.pair.empty()) sides.is_one_build = false;  // The two benchmarks may well differ.
  if (sides.is_one_build) sides.findings.push_back(notices::one_build(""));
  for (Version* side : {&sides.base, &sides.head}) limit_launches(request.measuring, side->suites);
  return sides;
}

Policy policy_of_base(const Request& request, Tools& tools) try {
  if (request.base.kind != Source::Kind::ref) return in_force({}, request);
  Repository repository = repository_here(tools.store.path());
  const Checkout base = repository.resolve(
      request.base.text.empty() ? repository.default_base(request.has_only_unused_changes).ref : request.base.text);
  bool is_absent = false;
  const Config head_config = config_of(repository, repository.resolve(request.head.text),
                                       read_config(find_project("."), WithoutSuites::accepted), is_absent);
  Policy policy = config_of(repository, base, head_config, is_absent).policy;
  policy.acknowledgements = acknowledgements_of(repository, base);
  return in_force(policy, request);
} catch (const Error& error) {
  if (error.is_interrupt()) throw;
  return in_force({}, request);
}

Selection selection_of(const Request& request, const VersionPair& sides) {
  Selection selection;
  selection.on_demand = !request.pair.empty();
  selection.pair = request.pair;
  if (!request.pair.empty()) return selection;
  selection.filter = request.measuring.filter;
  // An explicit filter overrides the default tags.
  if (!selection.filter.includes()) selection.tags = sides.policy.tags;
  if (!request.tags.empty()) selection.tags = request.tags;
  std::erase(selection.tags, "");  // An empty tag selects all benchmarks.
  selection.own_only = request.own_only;
  selection.renames = sides.renames;
  selection.moved_files = sides.moved_files;
  return selection;
}

void limit_launches(const MeasurementOptions& measuring, std::vector<SuiteSpec>& suites) {
  if (!measuring.launch_limit_s) return;
  for (SuiteSpec& suite : suites) suite.limit_to(*measuring.launch_limit_s);
}

}  // namespace harness
