#include "harness/impact/process_spawners.h"

#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "harness/binary/rust_names.h"
#include "harness/binary/symbol_roles.h"

namespace harness {
namespace {

bool is_libc_spawner(const CodePart& part) {
  static const std::set<std::string> spawners = {"fork",         "vfork", "clone", "posix_spawn",
                                                 "posix_spawnp", "popen", "system"};
  return part.is_joint && part.targets.empty() && spawners.contains(part.name);
}

bool is_rust_standard_library(const std::string& name) {
  const std::string_view crate = crate_of(name);
  return crate == "std" || crate == "core" || crate == "alloc";
}

// Before measuring, criterion.rs runs gnuplot to get its version, and cargo to find a folder. Which function does that
// depends on criterion's version, and on what the compiler inlined. None of the functions matched here can contain a
// benchmark's code.
bool is_criterion_startup_code(const std::string& name) {
  const auto has = [&](const char* word) { return name.find(word) != std::string::npos; };
  const bool makes_criterion = has("Criterion") && has("Default") && has("7default");  // Criterion::default()
  return crate_of(name) == "criterion_plot" ||
         (has("criterion") && (has("DEFAULT_OUTPUT_DIRECTORY") || has("cargo_target_directory") || makes_criterion));
}

}  // namespace

std::vector<bool> find_process_spawners(const std::vector<CodePart>& parts) {
  std::vector<bool> is_spawner(parts.size()), is_seen(parts.size());
  std::vector<std::vector<std::uint32_t>> referrers(parts.size());
  std::vector<std::uint32_t> pending;
  for (std::uint32_t i = 0; i < parts.size(); ++i) {
    for (const std::uint32_t target : parts[i].targets) referrers[target].push_back(i);
    is_spawner[i] = parts[i].name == go_starter;
    if (is_libc_spawner(parts[i])) pending.push_back(i);
  }
  while (!pending.empty()) {
    const std::uint32_t used = pending.back();
    pending.pop_back();
    for (const std::uint32_t referrer : referrers[used]) {
      const CodePart& part = parts[referrer];
      if (is_seen[referrer] || is_criterion_startup_code(part.name)) continue;
      is_seen[referrer] = true;
      is_spawner[referrer] = part.is_function && !is_rust_standard_library(part.name);
      if (!is_spawner[referrer]) pending.push_back(referrer);  // a global symbol, a table, or Rust's standard library
    }
  }
  return is_spawner;
}

}  // namespace harness
