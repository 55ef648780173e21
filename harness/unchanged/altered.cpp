#include "harness/unchanged/altered.h"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/code/hasher.h"
#include "harness/code/rust_names.h"
#include "harness/unchanged/starters.h"

namespace harness {
namespace {

constexpr int data_rounds = 16;  // how far data that refers to data is followed, such as tables of tables

// The part of a function that the compiler expects to run seldom is called after it, and no other jumps into it.
bool is_cold_part(const std::string& name) { return name.ends_with(".cold"); }

std::string name_of_function(const CodePart& part) { return std::string(without_part_number(part.name)); }

// What each part does or says by itself.
class Deeds {
 public:
  explicit Deeds(const CodeGraph& graph) : parts_(graph.parts()) {
    for (const CodePart& part : parts_) {
      if (part.is_function) ++functions_[name_of_function(part)];
      deeds_.push_back(part.own);
    }
    for (int round = 0; round < data_rounds; ++round) {
      std::vector<CodeHash> next;
      next.reserve(parts_.size());
      for (const CodePart& part : parts_) next.push_back(deed_of(part));
      if (next == deeds_) break;
      deeds_ = std::move(next);
    }
  }
  const CodeHash& operator[](std::size_t part) const { return deeds_[part]; }

 private:
  // A function by its name, as what it does is its own matter. Where several have the name, or none is known, its code
  // says which is meant.
  CodeHash seen_from_outside(std::uint32_t target) const {
    const CodePart& part = parts_[target];
    // Rust makes a function local or global, depending on where the functions that call it end up.
    if (part.is_joint && part.targets.size() == 1 && parts_[part.targets[0]].is_function &&
        !parts_[part.targets[0]].name.empty())
      return seen_from_outside(part.targets[0]);
    if (!part.is_function) return deeds_[target];
    const std::string name = name_of_function(part);
    Hasher hasher;
    hasher.add(name);
    if (name.empty() || (functions_.at(name) > 1 && !is_cold_part(name))) {
      hasher.add(part.own.high);
      hasher.add(part.own.low);
    }
    return hasher.hash();
  }

  CodeHash deed_of(const CodePart& part) const {
    std::vector<CodeHash> all;
    for (const std::uint32_t target : part.targets) all.push_back(seen_from_outside(target));
    if (part.is_joint) {  // neither the order of objects nor one more copy of an inline function changes it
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
  std::map<std::string, int> functions_;  // how many have a name
  std::vector<CodeHash> deeds_;
};

}  // namespace

Altered::Altered(const Reach& before, const Reach& after) : after_(after) {
  const std::vector<CodePart>&old = before.graph().parts(), &now = after.graph().parts();
  const Deeds old_deeds(before.graph()), deeds(after.graph());
  std::set<std::pair<std::string, CodeHash>> known;
  for (std::size_t i = 0; i < old.size(); ++i) {
    if (old[i].is_function) known.emplace(name_of_function(old[i]), old_deeds[i]);
  }
  is_looked_for_ = starters_in(now);
  for (std::size_t i = 0; i < now.size(); ++i) {
    if (now[i].is_function && !known.contains({name_of_function(now[i]), deeds[i]})) is_looked_for_[i] = true;
  }
}

std::optional<std::set<std::string>> Altered::reached_from(const std::vector<std::uint32_t>& beginnings) const {
  std::set<std::string> names;
  for (const std::uint32_t part : after_.all_reached(beginnings)) {
    if (!is_looked_for_[part]) continue;
    const std::string& name = after_.graph().parts()[part].name;
    const bool is_beginning = std::find(beginnings.begin(), beginnings.end(), part) != beginnings.end();
    if (name.empty() || is_beginning) return std::nullopt;
    names.insert(name);
  }
  return names;
}

}  // namespace harness
