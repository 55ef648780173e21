#include "harness/impact/reachability.h"

#include <algorithm>
#include <set>

#include "harness/binary/rust_names.h"
#include "harness/binary/symbol_roles.h"
#include "harness/binary/symbols.h"

namespace harness {
namespace {

// The depth to which a part's label covers its neighbours. A call takes two rounds, one of them for the global symbol.
// A change in any reachable part counts at any depth; labels only detect a call that now goes to a similar function.
constexpr int label_rounds = 16;

CodeHash hash_of(const std::vector<CodeHash>& all) {
  const XXH128_hash_t h = XXH3_128bits(all.data(), all.size() * sizeof(CodeHash));
  return {h.high64, h.low64};
}

CodeHash hash_of(const std::string& text) {
  const XXH128_hash_t h = XXH3_128bits(text.data(), text.size());
  return {h.high64, h.low64};
}

// Demangled templates include their return type, which this removes: "int foo::twice<int>" -> "foo::twice<int>".
std::string without_return_type(const std::string& name) {
  std::size_t begin = 0;
  int depth = 0;
  for (std::size_t i = 0; i < name.size(); ++i) {
    if (name[i] == '<' || name[i] == '(') ++depth;
    if (name[i] == '>' || name[i] == ')') --depth;
    if (name[i] != ' ' || depth != 0) continue;
    // Later spaces are part of the name, as in "operator unsigned long" and "get() const::{lambda()#1}".
    if (name.substr(0, i).ends_with("operator") || name.compare(i, 8, " const::") == 0) break;
    begin = i + 1;
  }
  return name.substr(begin);
}

// Whether a shared library would run different code if the executable didn't define this function. For C++ symbols, the
// library has an identical copy, except for operator new and delete.
bool may_be_replaced(const std::string& name) {
  return !name.starts_with("_Z") || name.starts_with("_Zn") || name.starts_with("_Zd");
}

}  // namespace

Reachability::Reachability(CodeGraph graph) : graph_(std::move(graph)) {
  find_benchmarks();
  label_all();
  find_setups();
}

std::vector<std::uint32_t> Reachability::referred_by(std::uint32_t part) const {
  std::vector<std::uint32_t> found;
  for (const std::uint32_t target : graph_.parts()[part].targets) {
    const CodePart& node = graph_.parts()[target];
    if (node.is_joint) {
      found.insert(found.end(), node.targets.begin(), node.targets.end());
    } else {
      found.push_back(target);
    }
  }
  return found;
}

void Reachability::find_benchmarks() {
  const std::vector<CodePart>& parts = graph_.parts();
  takes_state_.resize(parts.size());
  is_registered_.resize(parts.size());
  std::vector<bool> is_hook(parts.size());
  for (std::uint32_t i = 0; i < parts.size(); ++i) {
    const CodePart& part = parts[i];
    if (part.runs_before_main) {
      const std::vector<std::uint32_t> constructors = referred_by(i);
      starts_.insert(starts_.end(), constructors.begin(), constructors.end());
    }
    if (part.is_called_back) always_run_.push_back(i);
    if (!part.is_function) continue;
    if (part.name == "main") starts_.push_back(i);
    const BenchmarkSignature signature = benchmark_signature(part.name);
    takes_state_[i] = signature != BenchmarkSignature::nothing;
    is_hook[i] = signature == BenchmarkSignature::const_state;
    if (signature == BenchmarkSignature::state || signature == BenchmarkSignature::state_and_more)
      functions_.emplace(plain_name(function_name(part.name)), i);
  }
  for (std::uint32_t i = 0; i < parts.size(); ++i) {
    if (parts[i].is_joint) continue;
    const bool is_vtable = parts[i].name.starts_with("_ZTV");
    bool is_benchmark_class = false;
    for (const std::uint32_t target : referred_by(i)) {
      is_benchmark_class |= is_vtable && takes_state_[target];
      // Setup(f) and Teardown(f) are passed a function, whereas a fixture's hooks only appear in its vtable.
      if (!is_hook[target] || !parts[i].is_function) continue;
      is_hook[target] = false;
      always_run_.push_back(target);
    }
    if (is_benchmark_class) classes_.emplace(plain_name(function_name(parts[i].name)), i);
  }
}

void Reachability::label_all() {
  const std::vector<CodePart>& parts = graph_.parts();
  for (const CodePart& part : parts) labels_.push_back(part.own);
  for (int round = 0; round < label_rounds; ++round) {
    std::vector<CodeHash> next;
    next.reserve(parts.size());
    std::vector<CodeHash> targets;
    for (const CodePart& part : parts) {
      targets.assign(1, part.own);
      // Code that registers a benchmark depends on its name, but not on its body.
      for (const std::uint32_t target : part.targets)
        targets.push_back(takes_state_[target] ? hash_of(parts[target].name) : labels_[target]);
      if (part.is_joint) {  // The order of objects and the number of copies of an inline function don't matter.
        std::sort(targets.begin() + 1, targets.end());
        targets.erase(std::unique(targets.begin() + 1, targets.end()), targets.end());
      }
      next.push_back(hash_of(targets));
    }
    labels_ = std::move(next);
  }
}

void Reachability::find_setups() {
  const std::vector<CodePart>& parts = graph_.parts();
  std::set<std::uint32_t> vtables;
  for (const auto& [name, table] : classes_) vtables.insert(table);
  for (const std::uint32_t start : starts_) {
    const std::size_t setup_index = setups_.size();
    setups_.push_back(reached({start}, false));
    for (const std::uint32_t part : setups_[setup_index]) {
      for (const std::uint32_t target : parts[part].targets) {
        if (takes_state_[target]) is_registered_[target] = true;
      }
    }
    bool has_effect = parts[start].name == "main";  // main may set limits, threads or locales first.
    for (const std::uint32_t part : touched_by(start)) {
      const CodePart& node = parts[part];
      has_effect |= node.is_joint && node.targets.empty() && has_hidden_effect(node.name);
      // A fixture, or a lambda with its captures, is created by the static constructor that refers to its vtable.
      if ((node.is_writable && !is_registry(node.name)) || vtables.contains(part))
        setups_of_.emplace(part, setup_index);
    }
    if (has_effect) always_set_up_.push_back(setup_index);
  }
}

// Returns everything that a static constructor reaches through the project's own code before a benchmark runs. Google
// Benchmark's bookkeeping for one registration doesn't affect the other benchmarks.
std::vector<std::uint32_t> Reachability::touched_by(std::uint32_t start) const {
  const std::vector<CodePart>& parts = graph_.parts();
  std::vector<bool> seen(parts.size());
  std::vector<std::uint32_t> found = {start};
  seen[start] = true;
  for (std::size_t i = 0; i < found.size(); ++i) {
    if (is_google_benchmark_symbol(parts[found[i]].name)) continue;
    for (const std::uint32_t target : parts[found[i]].targets) {
      if (!seen[target] && !takes_state_[target]) found.push_back(target);
      seen[target] = true;
    }
  }
  return found;
}

std::vector<std::uint32_t> Reachability::registered_as(const std::string& benchmark) const {
  const BenchmarkName name = parsed_name(benchmark);
  std::vector<std::uint32_t> found;
  if (name.others.empty()) {
    const auto [begin, end] = functions_.equal_range(name.function);
    for (auto at = begin; at != end; ++at) {
      // A function with extra arguments is called through a lambda, and we can't tell which one.
      if (benchmark_signature(graph_.parts()[at->second].name) != BenchmarkSignature::state) return {};
      if (is_registered_[at->second]) found.push_back(at->second);
    }
  } else if (name.others.size() == 1) {
    const auto [begin, end] = classes_.equal_range(name.function + "_" + name.others[0] + "_Benchmark");
    for (auto at = begin; at != end; ++at) found.push_back(at->second);
  }
  return found;
}

std::vector<std::uint32_t> Reachability::declared_in(const std::string& source) const {
  const std::string wanted = name_of_source(source.substr(0, source.rfind(':')));
  std::vector<std::uint32_t> found;
  for (std::size_t i = 0; i < starts_.size(); ++i) {
    const bool is_main = graph_.parts()[starts_[i]].name == "main";
    const bool has_source = std::any_of(setups_[i].begin(), setups_[i].end(),
                                        [&](std::uint32_t part) { return graph_.parts()[part].name == wanted; });
    if (has_source && is_main) return {};  // main may register the benchmark itself.
    if (has_source) found.push_back(starts_[i]);
  }
  if (found.empty()) return {};
  // Add main, which runs the benchmark.
  std::copy_if(starts_.begin(), starts_.end(), std::back_inserter(found),
               [&](std::uint32_t start) { return graph_.parts()[start].name == "main"; });
  return found;
}

std::vector<std::uint32_t> Reachability::beginnings_of(const std::string& benchmark, const std::string& source) const {
  std::vector<std::uint32_t> found = source.empty() ? registered_as(benchmark) : declared_in(source);
  return found.empty() ? starts_ : found;
}

std::vector<std::uint32_t> Reachability::reached(const std::vector<std::uint32_t>& from, bool runs_benchmarks) const {
  std::vector<bool> seen(graph_.parts().size());
  std::vector<std::uint32_t> found;
  const auto visit = [&](std::uint32_t part) {
    // Registering a benchmark takes its address, but doesn't run it.
    if (seen[part] || (!runs_benchmarks && takes_state_[part])) return;
    seen[part] = true;
    found.push_back(part);
  };
  for (const std::uint32_t part : from) visit(part);
  for (std::size_t i = 0; i < found.size(); ++i) {
    for (const std::uint32_t target : graph_.parts()[found[i]].targets) visit(target);
  }
  return found;
}

std::vector<std::uint32_t> Reachability::all_reached(const std::vector<std::uint32_t>& entry_points) const {
  std::vector<std::uint32_t> start = entry_points;
  start.insert(start.end(), always_run_.begin(), always_run_.end());
  std::vector<std::uint32_t> found = reached(start, true);
  std::vector<bool> seen(graph_.parts().size()), is_set_up(setups_.size());
  for (const std::uint32_t part : found) seen[part] = true;
  const auto add_setup = [&](std::size_t setup) {
    if (is_set_up[setup]) return;
    is_set_up[setup] = true;
    for (const std::uint32_t part : setups_[setup]) {
      if (!seen[part]) found.push_back(part);
      seen[part] = true;
    }
  };
  for (const std::size_t setup : always_set_up_) add_setup(setup);
  for (std::size_t i = 0; i < found.size(); ++i) {
    const auto [begin, end] = setups_of_.equal_range(found[i]);
    for (auto at = begin; at != end; ++at) add_setup(at->second);
  }
  return found;
}

std::multiset<std::string> Reachability::run_beside(const std::vector<std::uint32_t>& entry_points) const {
  std::set<std::size_t> setups(always_set_up_.begin(), always_set_up_.end());
  for (const std::uint32_t part : all_reached(entry_points)) {
    const auto [begin, end] = setups_of_.equal_range(part);
    for (auto at = begin; at != end; ++at) setups.insert(at->second);
  }
  std::multiset<std::string> names;
  for (const std::size_t setup : setups) names.insert(graph_.parts()[starts_[setup]].name);
  for (const std::uint32_t part : always_run_) {
    const CodePart& node = graph_.parts()[part];
    const std::string& name = node.is_joint ? graph_.parts()[node.targets.at(0)].name : node.name;
    // Every Go function counts as a callback. If one was removed, its callers have changed or were removed, too.
    const bool is_go_function = !node.is_joint && node.is_called_back;
    if (is_go_function ? runs_first_in_go(name) : !node.is_joint || may_be_replaced(name)) names.insert(name);
  }
  return names;
}

CodeHash Reachability::identity(const std::vector<std::uint32_t>& entry_points) const {
  std::vector<CodeHash> all;
  for (const std::uint32_t part : all_reached(entry_points)) all.push_back(labels_[part]);
  // The hash mustn't depend on the link order, or on how many objects have a copy of an inline function.
  std::sort(all.begin(), all.end());
  all.erase(std::unique(all.begin(), all.end()), all.end());
  return hash_of(all);
}

std::vector<std::string> Reachability::changed_since(const Reachability& before,
                                                     const std::vector<std::uint32_t>& entry_points) const {
  std::set<std::pair<std::string, CodeHash>> known;
  for (const CodePart& part : before.graph_.parts()) {
    if (part.is_function) known.emplace(without_llvm_suffix(part.name), part.own);
  }
  std::vector<std::string> changed, benchmark_functions;
  std::set<std::pair<const void*, std::string>> listed;
  for (const std::uint32_t at : all_reached(entry_points)) {
    const CodePart& part = graph_.parts()[at];
    if (!part.is_function || part.name.empty()) continue;
    if (known.contains({std::string(without_llvm_suffix(part.name)), part.own})) continue;
    const bool is_benchmark = std::find(entry_points.begin(), entry_points.end(), at) != entry_points.end();
    std::vector<std::string>& list = is_benchmark || is_test_in_go(part.name) ? benchmark_functions : changed;
    const std::string name =
        is_initialiser(part.name) ? "static initialisation" : without_return_type(function_name(part.name));
    if (listed.emplace(&list, name).second) list.push_back(name);
  }
  // A changed callee is more informative than the benchmark that calls it. In Go, tests also appear to be reachable.
  changed.insert(changed.end(), benchmark_functions.begin(), benchmark_functions.end());
  return changed;
}

}  // namespace harness
