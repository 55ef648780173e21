#include "harness/versions/stored_footprints.h"

#include <fmt/format.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "harness/process/machine/machine.h"
#include "harness/process/tracing/opened_files.h"
#include "harness/support/hash_text.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// Returns a hash that changes when a Python package is installed or removed, since that may change which copy of the
// project is imported.
std::string installed_packages_hash(const Footprint& footprint) {
  std::set<std::string> folders;
  for (const std::string& file : footprint.outside) {
    if (const std::string package_path = path_in_packages(file); !package_path.empty())
      folders.insert(file.substr(0, file.size() - package_path.size()));
  }
  std::string state;
  for (const std::string& folder : folders) {
    std::error_code ignored;
    state += fmt::format("{} {}\n", folder, fs::last_write_time(folder, ignored).time_since_epoch().count());
  }
  return hash_text(state);
}

// A trace outlives its build, as in CI's cache. It holds for a new build of the commit if all that it touched is equal.
std::string touched_files_hash(const Footprint& footprint, const Manifest& manifest) {
  std::string state;
  for (const auto* paths : {&footprint.read, &footprint.probed}) {
    for (const std::string& path : *paths) {
      if (const auto found = manifest.find(path); found != manifest.end()) state += path + '\0' + found->second.hash;
    }
  }
  for (const std::string& folder : footprint.listed) {
    const std::string prefix = folder.empty() ? "" : folder + "/";
    for (auto at = manifest.lower_bound(prefix); at != manifest.end() && at->first.starts_with(prefix); ++at) {
      if (at->first.find('/', prefix.size()) == std::string::npos) state += at->first + '\0';
    }
  }
  return hash_text(state);
}

// CI's cache may come from a machine on which calls have another cost, or use another number of threads.
const std::string& calibration_key() {
  static const std::string key =
      fmt::format("calibrations {} {}", this_machine().machine_class, allowed_cores().size());
  return key;
}

// Keeps the parts of each launch that calibration reads.
nlohmann::json stored_calibrations(const Footprint& footprint) {
  nlohmann::json all = nlohmann::json::object();
  for (const auto& [name, launch] : footprint.calibrations) {
    all[name]["elapsed_ns"] = launch.elapsed_ns;
    for (const auto& [series, iterations, values, step] : launch.samples) {
      all[name]["samples"].push_back({{"metric", series.metric},
                                      {"is_time", series.kind == MetricKind::time},
                                      {"exact", series.exact},
                                      {"primary", series.primary},
                                      {"clock", series.clock},
                                      {"values", values}});
    }
  }
  return all;
}

Launch loaded_calibration(const nlohmann::json& stored) {
  Launch launch;
  stored.at("elapsed_ns").get_to(launch.elapsed_ns);
  for (const nlohmann::json& sample : stored.at("samples")) {
    const Series series{.benchmark = "",
                        .metric = sample.at("metric"),
                        .kind = sample.at("is_time") == true ? MetricKind::time : MetricKind::count,
                        .exact = sample.at("exact"),
                        .primary = sample.at("primary"),
                        .clock = sample.at("clock")};
    launch.samples.push_back({series, 1, sample.at("values")});
  }
  return launch;
}

}  // namespace

// This uses CBOR, because JSON text can't hold paths that aren't UTF-8.
void store_footprint(const Footprint& footprint, const Manifest& manifest, const fs::path& file) {
  const nlohmann::json stored = {{"benchmarks", footprint.benchmarks},
                                 {"read", footprint.read},
                                 {"loaded", footprint.loaded},
                                 {"listed", footprint.listed},
                                 {"probed", footprint.probed},
                                 {"outside", footprint.outside},
                                 {"functions", footprint.functions},
                                 {"is_full", footprint.is_full},
                                 {"missing", footprint.missing},
                                 {"created", footprint.created},
                                 {"rewritten", footprint.rewritten},
                                 {"skipped", footprint.skipped},
                                 {"keeps_files", footprint.keeps_files},
                                 {calibration_key(), stored_calibrations(footprint)},
                                 {"packages", installed_packages_hash(footprint)},
                                 {"touched", touched_files_hash(footprint, manifest)}};
  std::error_code ignored;
  fs::create_directories(file.parent_path(), ignored);
  std::ofstream stream(file, std::ios::binary);
  nlohmann::json::to_cbor(stored, stream);
}

std::optional<Footprint> load_footprint(const fs::path& file, const Manifest& manifest) {
  const auto stored = nlohmann::json::from_cbor(whole_file(file).value_or(""), true, false);
  // Another process may still be writing the file, or an older swarmperf may have written it.
  if (!stored.is_object() || !stored.contains("touched")) return std::nullopt;
  Footprint footprint;
  stored.at("benchmarks").get_to(footprint.benchmarks);
  stored.at("read").get_to(footprint.read);
  stored.at("loaded").get_to(footprint.loaded);
  stored.at("listed").get_to(footprint.listed);
  stored.at("probed").get_to(footprint.probed);
  stored.at("missing").get_to(footprint.missing);
  stored.at("created").get_to(footprint.created);
  stored.at("rewritten").get_to(footprint.rewritten);
  stored.at("skipped").get_to(footprint.skipped);
  stored.at("outside").get_to(footprint.outside);
  stored.at("functions").get_to(footprint.functions);
  stored.at("is_full").get_to(footprint.is_full);
  stored.at("keeps_files").get_to(footprint.keeps_files);
  for (const auto& [name, launch] : stored.value(calibration_key(), nlohmann::json::object_t()))
    footprint.calibrations[name] = loaded_calibration(launch);
  if (stored.at("touched") != touched_files_hash(footprint, manifest)) return std::nullopt;
  if (stored.at("packages") != installed_packages_hash(footprint)) return std::nullopt;
  return footprint;
}

}  // namespace harness
