#include "harness/impact/changed_functions.h"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/binary/hasher.h"
#include "harness/binary/rust_names.h"
#include "harness/impact/process_spawners.h"

namespace harness {
namespace {

constexpr int max_data_depth = 16;  // how deeply nested data is followed, as in tables of tables

// The compiler splits a function's rarely executed code into NAME.cold, which no other function jumps into.
bool is_cold_part(const std::string& name) { return name.ends_with(".cold"); }

std::string name_of_function(const CodePart& part) { return std::string(without_llvm_suffix(part.name)); }

// Hashes the local behaviour of each part: its own bytes, the data that it refers to, and the names of its callees.
class LocalHashes {
 public:
  explicit LocalHashes(const CodeGraph& graph) : parts_(graph.parts()) {
    for (const CodePart& part : parts_) {
      if (part.is_function) ++name_counts_[name_of_function(part)];
      hashes_.push_back(part.own);
    }
    for (int round = 0; round < max_data_depth; ++round) {
      std::vector<CodeHash> next;
      next.reserve(parts_.size());
      for (const CodePart& part : parts_) next.push_back(local_hash(part));
      if (next == hashes_) break;
      hashes_ = std::move(next);
    }
  }
  const CodeHash& operator[](std::size_t part) const { return hashes_[part]; }

 private:
  // A callee is identified by its name, because changes to its body are attributed to the callee itself. If the name is
  // missing or ambiguous, the hash of the callee's code is added.
  CodeHash reference_hash(std::uint32_t target) const {
    const CodePart& part = parts_[target];
    // Rust makes a function local or global, depending on the codegen units of its callers.
    if (part.is_joint && part.targets.size() == 1 && parts_[part.targets[0]].is_function &&
        !parts_[part.targets[0]].name.empty())
      return reference_hash(part.targets[0]);
    if (!part.is_function) return hashes_[target];
    const std::string name = name_of_function(part);
    Hasher hasher;
    hasher.add(name);
    if (name.empty() || (name_counts_.at(name) > 1 && !is_cold_part(name))) {
      hasher.add(part.own.high);
      hasher.add(part.own.low);
    }
    return hasher.hash();
  }

  CodeHash local_hash(const CodePart& part) const {
    std::vector<CodeHash> all;
    for (const std::uint32_t target : part.targets) all.push_back(reference_hash(target));
    if (part.is_joint) {  // The order of objects and the number of copies of an inline function don't matter.
      std::sort(all.begin(), all.end());
      all.erase(std::unique(all.begin(), all.end()), all.end());
    }
    all.push_back(part.own);
    Hasher hasher;
    for (const CodeHash& hash : all) {
      hasher.add(hash.high);
      hasher.add(hash.low);
    }
    return hasher.hash();
  }

  const std::vector<CodePart>& parts_;
  std::map<std::string, int> name_counts_;  // number of functions, by name
  std::vector<CodeHash> hashes_;
};

}  // namespace

ChangedFunctions::ChangedFunctions(const Reachability& before, const Reachability& after) : after_(after) {
  const std::vector<CodePart>&old_parts = before.graph().parts(), &new_parts = after.graph().parts();
  const LocalHashes old_hashes(before.graph()), new_hashes(after.graph());
  std::set<std::pair<std::string, CodeHash>> known;
  for (std::size_t i = 0; i < old_parts.size(); ++i) {
    if (old_parts[i].is_function) known.emplace(name_of_function(old_parts[i]), old_hashes[i]);
  }
  is_looked_for_ = find_process_spawners(new_parts);
  for (std::size_t i = 0; i < new_parts.size(); ++i) {
    if (new_parts[i].is_function && !known.contains({name_of_function(new_parts[i]), new_hashes[i]}))
      is_looked_for_[i] = true;
  }
}

std::optional<std::set<std::string>> ChangedFunctions::reached_from(
    const std::vector<std::uint32_t>& entry_points) const {
  std::set<std::string> names;
  for (const std::uint32_t part : after_.all_reached(entry_points)) {
    if (!is_looked_for_[part]) continue;
    const std::string& name = after_.graph().parts()[part].name;
    const bool is_entry_point = std::find(entry_points.begin(), entry_points.end(), part) != entry_points.end();
    if (name.empty() || is_entry_point) return std::nullopt;
    names.insert(name);
  }
  return names;
}

}  // namespace harness
