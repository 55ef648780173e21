#include "harness/impact/allocating_function.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "harness/binary/rust_names.h"
#include "harness/binary/symbols.h"

namespace harness {
namespace {

using CallsByFunction = std::map<std::string, double>;

bool is_system_library(const std::string& file) { return file.starts_with("/usr/lib") || file.starts_with("/lib"); }

// Whether the function's name starts with one of the prefixes. A template's name begins with its return type, as in
// "void std::vector<int>::resize<long>".
bool is_library_function(std::string_view name, std::span<const std::string_view> prefixes) {
  std::size_t start = 0;
  int depth = 0;
  for (std::size_t i = 0; i < name.size() && !name.substr(start).starts_with("operator"); ++i) {
    if (name[i] == '<' || name[i] == '(') ++depth;
    if (name[i] == '>' || name[i] == ')') --depth;
    if (name[i] == ' ' && depth == 0) start = i + 1;
  }
  return std::ranges::any_of(prefixes, [&](std::string_view prefix) { return name.substr(start).starts_with(prefix); });
}

// Allocations whose function is unknown get the empty name.
CallsByFunction calls_by_own_function(const AllocationCount& count, std::span<const std::string_view> prefixes) {
  CallsByFunction calls = count.calls_by_function;
  std::map<std::string, Symbols> symbols;  // by file
  for (const AllocatingStack& stack : count.stacks) {
    std::string owner;
    for (const CodePlace& caller : stack.callers) {
      if (is_system_library(caller.file)) continue;
      const std::string symbol = symbols.try_emplace(caller.file, caller.file).first->second.at(caller.offset);
      if (symbol.empty()) break;
      const std::string name = function_name(symbol);
      // Rust's newer symbols aren't decoded, but their crate can still be read from them.
      if (is_library_function(name, prefixes) || is_library_function(std::string(crate_of(symbol)) + "::", prefixes))
        continue;
      owner = name;
      break;
    }
    calls[owner] += stack.calls;
  }
  return calls;
}

}  // namespace

std::string function_that_allocates_more(const AllocationCount& base, const AllocationCount& head, double more_calls,
                                         std::span<const std::string_view> library_prefixes) {
  // The lower bound allows for Go's profile, which misses half of all tiny objects. If a function grew by much more
  // than the total did, code was renamed or inlined.
  constexpr double min_share = 0.4, max_share = 1.5, min_lead_factor = 2;
  CallsByFunction increases = calls_by_own_function(head, library_prefixes);
  for (const auto& [name, calls] : calls_by_own_function(base, library_prefixes)) increases[name] -= calls;
  const auto largest = std::ranges::max_element(increases, {}, &CallsByFunction::value_type::second);
  if (largest == increases.end() || largest->second < min_share * more_calls ||
      largest->second > max_share * more_calls)
    return "";
  const auto is_comparable = [&](const auto& other) {
    return other.first != largest->first && min_lead_factor * std::abs(other.second) > largest->second;
  };
  return std::ranges::any_of(increases, is_comparable) ? "" : largest->first;
}

}  // namespace harness
