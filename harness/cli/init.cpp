// init: a bench.toml that works as it is and a CI job for a project that has none, and lines for .gitignore.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/builds/builder.h"
#include "harness/builds/committed_programs.h"
#include "harness/builds/first_build.h"
#include "harness/cli/init_check.h"
#include "harness/cli/verb.h"
#include "harness/config/config.h"
#include "harness/discovery/ecosystem.h"
#include "harness/discovery/project_files.h"
#include "harness/git/git.h"
#include "harness/init/agent_skill.h"
#include "harness/init/gitignore.h"
#include "harness/init/gitlab_file.h"
#include "harness/init/likely_scripts.h"
#include "harness/init/project_tests.h"
#include "harness/init/recipe_text.h"
#include "harness/init/releases.h"
#include "harness/init/user_suite.h"
#include "harness/init/workflow.h"
#include "harness/process/starting/started_program.h"
#include "harness/support/error.h"
#include "harness/support/secrets.h"
#include "harness/support/whole_file.h"
#include "harness/text/file_writer.h"
#include "harness/text/printable_text.h"
#include "harness/text/progress.h"

namespace cli::init_verb {
namespace {

using namespace harness;
using namespace setup;
namespace fs = std::filesystem;

bool exists(const std::string& path) { return fs::exists(path); }

// Runs the builds of `init` in the cache, so that the first gate doesn't repeat them. The work tree gets a copy of the
// programs, for `list` and `run`.
class SharedBuild {
 public:
  explicit SharedBuild(std::function<void(const std::string&)> say);

  // Returns whether the work tree now has the `products` of these commands. If not, the caller has to run them there:
  // for example, if there's no commit yet, if the build needs ignored files, or if the products are there already.
  bool run(const std::vector<std::string>& commands, const std::vector<std::string>& products);

  // Call this at the end, with the commands that init has found for bench.toml.
  void keep_for(const std::vector<std::string>& commands);

 private:
  bool attempt(const std::function<bool()>& step);

  std::function<void(const std::string&)> say_;
  std::unique_ptr<harness::FirstBuild> build_;
  bool has_begun_ = false;
};

SharedBuild::SharedBuild(std::function<void(const std::string&)> say) : say_(std::move(say)) {}

// Errors are ignored, because init works without a repository or a cache. The gate reports such problems later.
bool SharedBuild::attempt(const std::function<bool()>& step) {
  try {
    return step();
  } catch (const Error& error) {
    if (error.is_interrupt()) throw;
    build_.reset();
  } catch (const std::filesystem::filesystem_error&) {
    build_.reset();
  }
  return false;
}

bool SharedBuild::run(const std::vector<std::string>& commands, const std::vector<std::string>& products) {
  return attempt([&] {
    if (std::ranges::any_of(products, exists)) return false;
    if (!std::exchange(has_begun_, true)) build_ = begin_first_build({".", cache_folder(), "swarmperf.db"}, say_);
    if (!build_) return false;
    if (build_->run(commands) && std::ranges::all_of(products, exists)) return true;
    say_("the build in the cache can't be used in your folder; building there");
    return false;
  });
}

void SharedBuild::keep_for(const std::vector<std::string>& commands) {
  attempt([&] {
    if (build_) build_->keep_for(commands);
    return true;
  });
  build_.reset();
}

constexpr const char* config_file = "bench.toml";
constexpr const char* ignore_file = ".gitignore";

struct Options {
  std::string suite, kind, load, ci, releases, sha256, sources;
  std::vector<std::string> build, artefacts, cmake_arguments;
  bool force = false, no_ci = false, only_ci = false, agents = false, quiet = false;
};

// Returns the project's programs that the suites start, and the files that the user named.
std::vector<std::string> named_files(const std::vector<SuiteSpec>& suites, std::vector<std::string> artefacts) {
  for (const SuiteSpec& suite : suites) {
    const std::string program = program_path(suite.command);
    if (program.find('/') != std::string::npos) append_new(artefacts, {fs::path(program).lexically_normal().string()});
  }
  return artefacts;
}

std::vector<std::string> named_files(const Recipe& recipe) {
  std::vector<SuiteSpec> suites;
  for (const FoundSuite& suite : recipe.suites) {
    if (suite.problem.empty()) suites.push_back(spec_of(suite));
  }
  return named_files(suites, recipe.artefacts);
}

// What lies in the work tree once it was built and swarmperf was used, and is no source of it. `left` is what the build
// left there.
std::vector<std::string> no_sources(const Recipe& recipe, const std::vector<std::string>& left) {
  std::vector<std::string> out = {first_own_line, "/report.html"};
  if (!recipe.build_folder.empty()) out.push_back("/" + recipe.build_folder + "/");
  std::error_code none;
  for (const std::string& artefact : named_files(recipe)) {
    const fs::path folder = *fs::path(artefact).begin();
    if (folder.is_absolute() || folder == ".." || folder == recipe.build_folder) continue;
    const bool is_build =
        folder != artefact && (!fs::exists(folder, none) || fs::exists(folder / "CMakeCache.txt", none));
    // A folder that holds sources as well is not ignored, nor what lies there before it was built.
    if (is_build || !fs::exists(artefact, none)) out.push_back("/" + (is_build ? folder.string() + "/" : artefact));
  }
  for (const std::string& path : left) {
    if (!recipe.build_folder.empty() && path.starts_with(recipe.build_folder + "/")) continue;
    out.push_back("/" + path);
  }
  return out;
}

// The bench.toml that is replaced; an empty one if it can't be read.
Config earlier_config() {
  try {
    return read_config(".", WithoutSuites::accepted).value_or(Config());
  } catch (const Error&) {
    return {};
  }
}

// The lines by which an earlier init had git ignore these files, if nothing makes them any more.
std::vector<std::string> needless_lines(const std::vector<std::string>& artefacts,
                                        const std::vector<std::string>& needed) {
  std::vector<std::string> out;
  std::error_code none;
  for (const std::string& artefact : artefacts) {
    if (artefact.empty() || fs::exists(artefact, none)) continue;
    const std::string folder = *fs::path(artefact).begin();
    for (const std::string& path : {artefact, folder + "/"}) {
      if (!fs::exists(path, none) && std::count(needed.begin(), needed.end(), "/" + path) == 0)
        out.push_back("/" + path);
    }
  }
  return out;
}

void update_ignore_file(const std::vector<std::string>& needed, const std::vector<std::string>& needless) {
  std::string text = whole_file(ignore_file).value_or("");
  const std::vector<std::string> removed = take_out(text, needless), added = lines_lacking(text, needed);
  if (removed.empty() && added.empty()) return;
  write_file(ignore_file, added.empty() ? text : with_lines(text, added));
  if (!removed.empty()) fmt::print("{}: removed {}\n", ignore_file, fmt::join(removed, ", "));
  if (!added.empty()) fmt::print("{}: added {}\n", ignore_file, fmt::join(added, ", "));
}

// Some results are stored under the name of their suite, so a suite with the same command keeps its name. bench.toml
// has the command as it was typed, or what init made of it.
void keep_name(FoundSuite& suite, const std::string& typed) {
  const Config earlier = earlier_config();
  for (const std::vector<std::string>& command : {split_arguments(typed), spec_of(suite).command}) {
    const auto same = std::ranges::find(earlier.suites, command, &SuiteSpec::command);
    if (same != earlier.suites.end()) suite.name = same->name;
  }
}

std::vector<std::string> used_commands(const Options& options) {
  const Config config = read_config(".", WithoutSuites::accepted).value_or(Config());
  std::vector<std::string> commands = options.build.empty() ? config.build.commands : options.build;
  for (const SuiteSpec& suite : config.suites) commands.push_back(fmt::to_string(fmt::join(suite.command, " ")));
  if (!options.suite.empty()) commands.push_back(options.suite);
  return commands;
}

// The project as its folder and the options say it.
Recipe recipe_of(const Options& options) {
  if (options.only_ci) return recipe_for_job(used_commands(options));
  Progress progress(options.quiet);
  Search search = {.may_build = options.build.empty(),
                   .cmake_arguments = options.cmake_arguments,
                   .say = [&](const std::string& line) { progress.say(masked(line)); }};
  SharedBuild shared(search.say);
  // Otherwise, bench.toml has other commands than those that init tries.
  if (options.build.empty())
    search.build_shared = [&](const auto& commands, const auto& products) { return shared.run(commands, products); };
  Recipe recipe = options.suite.empty()
                      ? recipe_here(search)
                      : recipe_for_command(options.suite, options.build, search, Word<SuiteKind>::find(options.kind));
  if (!options.suite.empty() && recipe.suites.size() == 1) keep_name(recipe.suites[0], options.suite);
  if (!options.load.empty()) recipe.suites.at(0).load = options.load;
  if (!options.build.empty()) recipe.commands = options.build;
  if (recipe.problem().empty()) shared.keep_for(recipe.commands);
  recipe.artefacts = options.artefacts;
  if (recipe.problem().empty()) recipe.tests = find_project_tests(options.cmake_arguments, search.say);
  return recipe;
}

// Where the repository around this folder begins, and how one comes here from there.
struct Here {
  std::string root = ".", inside = {};
};

Here here() {
  const std::string root = git("rev-parse --show-toplevel", "").output;
  if (root.empty()) return {};
  const std::string inside = fs::relative(fs::canonical("."), fs::canonical(root)).string();
  return {root, inside == "." ? "" : inside};
}

// The CI gets swarmperf from the address in the options, or from where this program came.
struct Origin {
  Release release = {};
  Sources sources = {};
  std::string problem = {};  // why the release can't be used, if there is one

  bool is_known() const { return !release.archive.empty() || !sources.address.empty(); }
};

Origin origin_of(const Options& options) {
  if (!options.sources.empty()) return {.sources = sources_at(options.sources)};
  const std::string address = options.releases.empty() ? built_in_releases() : options.releases;
  std::string problem;
  if (!address.empty()) {
    const std::string archive = archive_at(address);
    const std::string sha256 = options.sha256.empty() ? sha256_of(archive) : options.sha256;
    if (!sha256.empty()) return {.release = {archive, sha256}};
    problem = "can't download " + archive;
  }
  if (options.releases.empty() && !built_from.address.empty()) return {.sources = built_from};
  return {.problem = problem};
}

// Returns one line that says how to get a job after all.
std::string no_job_line(const Origin& origin) {
  if (!origin.problem.empty()) return "no CI job was written: " + origin.problem;
  return fmt::format("no CI job was written; add it: swarmperf init --only-ci --sources SWARMPERF_GIT_URL{}",
                     built_from.commit.empty() ? "#COMMIT" : "");
}

struct Written {
  std::vector<std::string> files;  // as they are told
  std::vector<std::string> remarks;
};

void write_job(Ci ci, const JobFile& file, const Here& place, const Origin& origin, const Recipe& recipe, bool replaces,
               Written& written) {
  const fs::path path = fs::path(place.root) / file.path;
  std::error_code in_the_way;  // then the file cannot be written either
  fs::create_directories(path.parent_path(), in_the_way);
  const std::string others =
      ci == Ci::gitlab && file.path != ".gitlab-ci.yml" ? gitlab_config_with_includes(place.root) : "";
  const Job job = {file.name,      place.inside,        origin.release, recipe.preparation, stage_for_new_job(others),
                   origin.sources, uses_lfs(place.root)};
  write_file(path, job_text(ci, job));
  const auto shown = [&](const std::string& name) {
    return place.inside.empty() ? name : (fs::path(place.root) / name).lexically_relative(fs::current_path()).string();
  };
  written.files.push_back(shown(file.path));
  if (ci == Ci::github) {
    const fs::path comment = fs::path(place.root) / comment_workflow_path;
    write_file(comment, comment_workflow_text(whole_file(comment).value_or(""), file.name, replaces));
    written.files.push_back(shown(comment_workflow_path));
  }
  const fs::path history = fs::path(place.root) / history_workflow_path;
  if (ci == Ci::github && keeps_history(job) && (replaces || !fs::exists(history))) {
    write_file(history, history_workflow_text(job));
    written.files.push_back(shown(history_workflow_path));
  }
  if (ci == Ci::gitlab && file.path != ".gitlab-ci.yml") {
    const std::string whole = place.root + "/.gitlab-ci.yml", text = whole_file(whole).value_or("");
    // One that an earlier init wrote there would hide the new one.
    const std::string more = with_include(file.name == Job().name ? without_performance_job(text) : text, file.path);
    if (more != text) write_file(whole, more);
    if (more.find(file.path) == std::string::npos) {
      written.remarks.push_back(".gitlab-ci.yml has a list of includes: add \"- local: " + file.path + "\" to it");
    } else if (more != text) {
      written.remarks.push_back(shown(".gitlab-ci.yml") + ": includes " + file.path + " now");
    }
    if (would_split_pipeline(others)) {
      written.remarks.push_back(fmt::format(
          "the performance job has a pipeline of its own, without your other jobs. GitLab looks only at that "
          "one before it merges, even if your tests failed in the other. To run all jobs in one pipeline, "
          "add to .gitlab-ci.yml:\n\n{}",
          single_pipeline_rules));
    }
  }
  if (origin.release.archive.empty()) {
    written.remarks.push_back("the CI builds swarmperf from " + origin.sources.address +
                              " once, which takes about ten minutes, and keeps it in its cache");
  }
}

void refuse_files_that_are_there(const std::vector<std::string>& files, const std::string& root) {
  for (const std::string& file : files) {
    if (fs::exists(file == config_file ? fs::path(file) : fs::path(root) / file))
      throw Error(Exit::usage, fmt::format("{} is there already, and nothing was written; --force replaces it", file));
  }
}

// Returns a line for each script that may be the project's own benchmark.
std::string script_suggestions(const Recipe& recipe, const Options& options, bool needs_force) {
  if (!options.suite.empty()) return "";
  std::vector<std::string> commands = likely_script_commands();
  // A program that can't be timed as a whole may still print its own figures.
  for (const FoundSuite& suite : recipe.suites)
    if (suite.kind == SuiteKind::command && !suite.problem.empty()) commands.push_back(suite.command);
  std::string lines;
  for (const std::string& command : commands) {
    lines += fmt::format("  swarmperf init{}{} --suite {}\n", needs_force ? " --force" : "",
                         options.no_ci ? " --no-ci" : "", visible(quoted(command)));
  }
  return lines;
}

void tell_next(const Recipe& recipe, const Options& options) {
  if (!recipe.sure) {
    if (const std::string lines = script_suggestions(recipe, options, true); !lines.empty())
      return fmt::print("\nnothing can be measured yet, but the project seems to have a benchmark script\n\nnext\n{}",
                        lines);
    fmt::print(
        "\nnothing can be measured yet\n\nnext\n  swarmperf init --force{} --suite 'COMMAND'\n\n"
        "COMMAND is your benchmark script, or a program whose run time matters\n",
        options.no_ci ? " --no-ci" : "");
    return;
  }
  std::vector<std::string> open;
  for (const FoundSuite& suite : recipe.suites) {
    for (const PrintedNumbers::Number& number : suite.numbers) {
      if (!number.better) open.push_back(visible(number.name));
    }
  }
  if (!open.empty()) {
    fmt::print("in bench.toml, set `better` for {} to \"less\" or \"more\"; without it, there is no verdict\n",
               fmt::join(open, ", "));
  }
  const bool lacks_some = !recipe.left_out.empty() || std::ranges::any_of(recipe.suites, [](const FoundSuite& suite) {
    return !suite.problem.empty();
  });
  if (lacks_some && options.suite.empty())
    fmt::print("once what was left out works, add it: swarmperf init --force{}\n", options.no_ci ? " --no-ci" : "");
  fmt::print("\nnext\n  {}swarmperf gate     after you've changed code: fail if it's slower\n", recipe.runner);
}

// Throws Error(build) if the gate would fail. The files stay, because a line in bench.toml usually mends that.
void check_result(const Recipe& recipe, const Options& options) {
  Progress progress(options.quiet);
  const CleanCheckoutResult result = check_in_clean_checkout(
      [&](const CleanCheckoutResult& found) {
        write_file(config_file, config_text(recipe, found.data, found.needs_separate_folders));
      },
      progress);
  progress.clear();
  if (!result.data.empty()) {
    fmt::print("the benchmarks use {}, which git ignores; both versions get a copy, so a CI job has to provide it\n",
               fmt::join(result.data, ", "));
  }
  for (const Finding& warning : result.warnings) fmt::print("{}", finding_line(warning));
  if (result.problem.empty()) return;
  if (!options.load.empty())
    throw Error(Exit::build,
                fmt::format("the server doesn't work in a clean checkout: {}\nmend its [[suite]] or [build] "
                            "in bench.toml; then try: swarmperf ab HEAD",
                            result.problem));
  throw Error(Exit::build,
              fmt::format("the benchmarks work in your folder, but not in a clean checkout, so every gate would fail: "
                          "{}\nif they need a file that git ignores, commit it, or add the command that makes it to "
                          "[build] commands in bench.toml; then try: swarmperf ab HEAD",
                          result.problem));
}

// They may have been edited, so only --force replaces them.
Exit write_skill(const Options& options) {
  const std::string root = here().root;
  const std::vector<std::string> files(std::begin(skill_paths), std::end(skill_paths));
  if (!options.force) refuse_files_that_are_there(files, root);
  for (const std::string& file : files) {
    const fs::path path = fs::path(root) / file;
    std::error_code in_the_way;  // then the file cannot be written either
    fs::create_directories(path.parent_path(), in_the_way);
    write_file(path, agent_skill);
  }
  fmt::print("wrote {}\n", fmt::join(files, ", "));
  if (find_project(".").empty()) fmt::print("\nnext\n  swarmperf init     find the benchmarks of this project\n");
  return Exit::ok;
}

Exit init(const Options& options) {
  if (options.agents) return write_skill(options);
  if (options.no_ci && options.only_ci) throw Error(Exit::usage, "--no-ci and --only-ci leave nothing to write");
  if (!options.kind.empty() && options.suite.empty())
    throw Error(Exit::usage, "--kind describes the command of --suite; give both");
  if ((Word<SuiteKind>::find(options.kind) == SuiteKind::server) == options.load.empty()) {
    throw Error(Exit::usage,
                "a server needs its command and a load: swarmperf init --kind server --suite './server {port}' --load "
                "'curl -fsS --fail-early http://127.0.0.1:{port}/search?q=[1-100]'");
  }
  const Here place = here();
  const Ci ci = options.ci.empty() ? ci_here() : options.ci == "gitlab" ? Ci::gitlab : Ci::github;
  const JobFile job = file_of_job(ci, place.root, place.inside);
  // Before the build, which takes long: an address may be mistyped.
  const Origin origin = options.no_ci ? Origin() : origin_of(options);
  if (options.only_ci && !origin.is_known()) throw Error(Exit::usage, no_job_line(origin));
  std::vector<std::string> files;
  if (!options.only_ci) files.emplace_back(config_file);
  if (origin.is_known()) files.push_back(job.path);
  const bool names_origin = !options.releases.empty() || !options.sources.empty();
  if (!options.force && !options.only_ci && names_origin && origin.is_known() && exists(config_file)) {
    throw Error(Exit::usage,
                fmt::format("{} is there already, and nothing was written; --only-ci keeps it and adds the "
                            "job, and --force replaces it",
                            config_file));
  }
  if (!options.force) refuse_files_that_are_there(files, place.root);

  const std::vector<std::string> before = unknown_to_git();
  const Recipe recipe = recipe_of(options);
  if (std::string obstacle = recipe.problem(); !obstacle.empty()) {
    for (const std::string& part : recipe.left_out) obstacle += "\nalso found " + part;
    if (("\n" + git("submodule status --recursive", place.root).output).find("\n-") != std::string::npos)
      obstacle += "\nsome submodules are empty; fetch them: git submodule update --init --recursive";
    if (const std::string lines = script_suggestions(recipe, options, options.force); !lines.empty())
      obstacle += "\nthe project seems to have a benchmark script; to try it:\n" + lines.substr(0, lines.size() - 1);
    throw Error(Exit::build,
                fmt::format("found {}, but nothing to measure, and wrote nothing: {}\nonce that's fixed, run swarmperf "
                            "init again; if it's built or started in another way: swarmperf init --build 'make bench' "
                            "--suite './my_bench 1000'",
                            recipe.what, obstacle));
  }
  std::vector<std::string> left = unknown_to_git();
  // A program that was built before is none of the sources either.
  std::erase_if(left, [&](const std::string& path) {
    return std::count(before.begin(), before.end(), path) > 0 && !is_machine_code(path);
  });
  Written written;
  std::vector<std::string> earlier;
  if (!options.only_ci) {
    const Config replaced = earlier_config();
    earlier = named_files(replaced.suites, replaced.build.artefacts);
    const std::string config = config_text(recipe);
    parse_config(config, config_file, ".", WithoutSuites::accepted);  // what init writes, swarmperf reads
    write_file(config_file, config);
    written.files.emplace_back(config_file);
  }
  if (origin.is_known()) {
    write_job(ci, job, place, origin, recipe, options.force, written);
  } else if (!options.no_ci) {
    written.remarks.push_back(no_job_line(origin));
  }
  if (!options.only_ci) fmt::print("found {}{}\n", recipe.what, recipe.suites.empty() ? ", but no benchmark" : "");
  fmt::print("wrote {}\n", fmt::join(written.files, ", "));
  const std::vector<std::string> needed = no_sources(recipe, left);
  update_ignore_file(needed, needless_lines(earlier, needed));
  for (const std::string& part : recipe.left_out) fmt::print("left out: {}\n", part);
  for (const FoundSuite& suite : recipe.suites) {
    if (!suite.problem.empty()) fmt::print("{}: left out: {}\n", suite.name, suite.problem);
  }
  for (const std::string& artefact : named_files(recipe)) {
    if (is_machine_code(artefact) && git("ls-files --error-unmatch -- " + quoted(artefact), "").exit == 0)
      written.remarks.push_back(fmt::format(
          "{} is a built program, and committed; remove it from git: git rm --cached {}", artefact, quoted(artefact)));
  }
  for (const std::string& file : written.files) {
    if (git("check-ignore --quiet -- " + quoted(file), "").exit == 0)
      written.remarks.push_back(
          fmt::format("git ignores {}, but your CI needs it; add it anyway: git add --force {}", file, quoted(file)));
  }
  written.remarks.insert(written.remarks.begin(), recipe.remarks.begin(), recipe.remarks.end());
  for (const std::string& remark : written.remarks) fmt::print("{}\n", masked(remark));
  if (recipe.has_suite() && (!options.load.empty() || std::ranges::all_of(named_files(recipe), exists)))
    check_result(recipe, options);
  tell_next(recipe, options);
  return Exit::ok;
}

VERB("init", "Set up this project: bench.toml and CI", [](App app) {
  auto options = std::make_shared<Options>();
  app.add_option("--suite", options->suite,
                 "what to measure: a command that runs benchmarks, a script that prints its own results, or a program "
                 "whose run time matters (default: the benchmarks that init finds)");
  app.add_option("--kind", options->kind,
                 "with --suite: command times the whole program, metric compares the figures that it prints, and "
                 "server starts it for --load (default: judged by its output)")
      .one_of({"command", "metric", "server"});
  app.add_option("--load", options->load,
                 "with --kind server: a command that sends a fixed number of requests to {port}");
  app.add_option("--build", options->build, "a command that builds the project; repeatable (default: as init finds it)")
      .repeatable();
  app.add_option("--artefact", options->artefacts, "a file that the build has to make (optional); repeatable")
      .repeatable();
  app.add_option("--cmake", options->cmake_arguments,
                 "an argument that CMake needs for this project, such as --cmake=-DWITH_SSL=OFF; repeatable")
      .repeatable();
  app.add_option("--ci", options->ci,
                 "write the CI job for GitHub or for GitLab (default: the one that this repository uses)")
      .one_of({"github", "gitlab"});
  app.add_option(
      "--releases", options->releases,
      "the address from which the CI installs swarmperf: a folder of releases, or the archive itself (default: "
      "from where this program came, if that is known)");
  app.add_option("--sha256", options->sha256, "the checksum of that archive (default: computed from the archive)");
  app.add_option("--sources", options->sources,
                 "the repository, as ADDRESS#COMMIT, from which the CI builds swarmperf once, if there's no release");
  app.add_flag("--agents", options->agents,
               "only write a skill for coding agents: how to make this project faster with swarmperf");
  app.add_flag("--force", options->force, "replace files that are there");
  app.add_flag("--no-ci", options->no_ci, "write no CI job");
  app.add_flag("--only-ci", options->only_ci, "write only the CI job; bench.toml stays as it is");
  app.add_flag("--quiet,-q", options->quiet, "print no progress");
  return [options] { return init(*options); };
});

}  // namespace
}  // namespace cli::init_verb
