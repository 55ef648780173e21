#include "harness/builds/builder.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

#include "harness/builds/build_cache.h"
#include "harness/builds/build_identity.h"
#include "harness/builds/build_job.h"
#include "harness/builds/cached_build.h"
#include "harness/builds/data_files.h"
#include "harness/builds/git_watch.h"
#include "harness/builds/kept_build.h"
#include "harness/builds/named_variables.h"
#include "harness/builds/sealed_tree.h"
#include "harness/git/artefacts.h"
#include "harness/git/commit_names.h"
#include "harness/layouts/layouts.h"
#include "harness/support/hash_text.h"
#include "harness/support/secrets.h"
#include "harness/support/whole_file.h"
#include "harness/text/known_options.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// A path in the work tree would be the same program on both sides, whatever was built.
void refuse_work_tree(const std::vector<SuiteSpec>& suites, const fs::path& root) {
  for (const SuiteSpec& suite : suites) {
    for (const fs::path part : suite.command) {
      std::error_code none;
      if (part.is_relative() || !lies_in(root, fs::weakly_canonical(part, none))) continue;
      throw Error(Exit::usage,
                  fmt::format("suite {}: {} is an absolute path, so both versions would run the same file; write the "
                              "path relative to bench.toml",
                              suite.name, part.string()));
    }
  }
}

// Claims a place in the cache, and returns its key. Commits with the same files share the first place, unless the build
// there has read another history. A command also moves on if another one is using the place, because their benchmarks
// would see each other's files.
std::string claim_key(const Repository& repository, const BuildOrder& order) {
  const std::string identity = build_identity(repository, order), state = repository.git_state(order.checkout);
  for (int place = 0;; ++place) {
    const std::string key = hash_text(place == 0 ? identity : fmt::format("{}{}{}", identity, state, place)),
                      folder = repository.build_folder(key);
    if (claim_build(folder) && whole_file(git_state_file(folder)).value_or(state) == state) return key;
  }
}

// Returns false if the version has to be built.
bool restore_kept(Repository& repository, const BuildOrder& order, bool keeps_bytecode) {
  const std::string kept = repository.build_folder(order.key), source = source_folder_of(repository, order);
  const auto restore = [&](const std::string& root, const std::string& twin) {
    const auto check_out = [&](const std::vector<std::string>& paths) { repository.check_out_files(root, paths); };
    if (!restore_tree(root, {{twin, repository.root()}, check_out}, keeps_bytecode)) return false;
    if (!fs::exists(git_state_file(kept))) repository.write_git_folders(order.checkout, root);
    return true;
  };
  // Benchmarks reach a version's own build folder by absolute paths.
  return fs::exists(manifest_file(kept)) && restore(kept, source) && (!order.has_own_folder || restore(source, kept));
}

// Runs a step that works on the cache, and explains a failure of the file system.
void in_cache(const Repository& repository, const Checkout& checkout, const std::function<void()>& step) {
  try {
    step();
  } catch (const fs::filesystem_error& error) {
    throw Error(Exit::store, fmt::format("cannot keep the build of {} in {}: {}: {}; free some space, or set "
                                         "SWARMPERF_CACHE to another folder",
                                         checkout.label, repository.build_folder(""), error.path1().string(),
                                         error.code().message()));
  }
}

BuildOrder build_order(Repository& repository, const Checkout& checkout, const Config& config, Layout layout) {
  BuildOrder order{checkout, config, layout, {}, config.build.separate_folders || needs_separate_folders(repository)};
  // The next comparison takes this build from the cache, and may measure what this one leaves out.
  order.config.suites.insert(order.config.suites.end(), config.only_built.begin(), config.only_built.end());
  in_cache(repository, checkout, [&] { order.data = find_data(config.build.data, repository, checkout); });
  order.named_variables = hash_of_named_variables(repository, checkout, config.build.commands);
  return order;
}

// Installing a single development package makes all kept builds unusable, which would look like a fault of the cache.
void explain_new_toolchain(const Repository& repository, const std::function<void(const std::string&)>& say) {
  const std::string file = fs::path(repository.lock_file()).parent_path() / "toolchain";
  if (whole_file(file).value_or(toolchain()) != toolchain())
    say("note: the compiler, the processor or a development package has changed, so each version is built again");
  std::ofstream(file) << toolchain();
}

void restore_or_build(Repository& repository, const BuildOrder& order, bool keeps_bytecode,
                      const std::function<void(const std::string&)>& say) {
  in_cache(repository, order.checkout, [&] {
    if (restore_kept(repository, order, keeps_bytecode)) return;
    if (!order.config.build.commands.empty()) explain_new_toolchain(repository, say);
    build_and_keep(repository, order, say);
    CachedBuild::note_built(order.key);
  });
}

}  // namespace

std::vector<std::string> layouts_of(const std::string& folder, const std::string& executable) {
  std::vector<std::string> layouts;
  if (fs::path(executable).is_absolute()) return layouts;  // it is not of this build
  for (const fs::path path : layout_names((fs::path(folder) / executable).lexically_normal())) {
    const std::string name = path.lexically_relative(fs::path(folder).lexically_normal());
    // A name without a folder would be looked for in PATH.
    layouts.push_back(name.find('/') == std::string::npos ? "./" + name : name);
  }
  return layouts;
}

std::string layouts_obstacle(const std::string& folder, const std::string& executable) {
  return whole_file(folder + "/" + executable + obstacle_ending).value_or("");
}

bool has_kept_build(Repository& repository, const Checkout& checkout, const Config& config, Layout layout) {
  const std::string key = hash_text(build_identity(repository, build_order(repository, checkout, config, layout)));
  return fs::exists(manifest_file(repository.build_folder(key)));
}

Built build_ref(Repository& repository, const Checkout& checkout, const Config& config, Layout layout,
                const std::function<void(const std::string&)>& say) {
  const BuildRecipe& recipe = config.build;
  refuse_work_tree(config.suites, repository.root());
  BuildOrder order = build_order(repository, checkout, config, layout);
  in_cache(repository, checkout, [&] { order.key = claim_key(repository, order); });

  Built built;
  built.build.key = order.key;
  built.build.label = checkout.label;
  built.build.commit = checkout.commit;
  built.build.commit_time_s = checkout.commit_time_s;
  built.build.dirty = checkout.dirty;
  nlohmann::json details = {
      {"tree", checkout.tree}, {"commands", nlohmann::json::array()}, {"flags", nlohmann::json::object()}};
  for (const std::string& command : recipe.commands) details["commands"].push_back(masked(command));
  for (const auto& [name, value] : build_variables()) details["flags"][name] = known_options(masked(value));
  if (checkout.label == "work tree") {
    if (const std::string branch = branch_here(repository.root()); !branch.empty()) details["branch"] = branch;
  }
  built.build.details = with_commit_name(details.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace),
                                         repository.root(), checkout.commit);
  built.folder = repository.build_folder(order.key) + (repository.inside().empty() ? "" : "/" + repository.inside());
  restore_or_build(repository, order, false, say);
  // Bytecode from the trials only shortens a suite's start, unless that's part of what is measured.
  const bool keeps_bytecode = std::ranges::none_of(config.suites, is_whole_program, &SuiteSpec::kind);
  built.restore = [repository, order, keeps_bytecode]() mutable {
    restore_or_build(repository, order, keeps_bytecode, [](const std::string&) {});
  };
  built.cached = std::make_shared<CachedBuild>(repository, order);
  return built;
}

}  // namespace harness
