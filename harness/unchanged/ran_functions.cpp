#include "harness/unchanged/ran_functions.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include "harness/hash_text.h"
#include "harness/unchanged/comment_lines.h"
#include "harness/whole_file.h"

namespace harness {
namespace {

using nlohmann::json;

constexpr int most_runs = 8;  // of a suite, to see which of its benchmarks enter changed code

}  // namespace

void RanFunctions::learn_from(const RanFunctions& other) {
  for (const auto* functions : {&other.code, &other.idle}) {
    for (const auto& [function, hashes] : *functions) code[function].insert(hashes.begin(), hashes.end());
  }
  names.insert(other.names.begin(), other.names.end());
}

bool RanFunctions::is_altered(const std::string& function, const RanFunctions& before) const {
  const auto own = code.find(function), known = before.code.find(function);
  if (own == code.end()) return false;
  return known == before.code.end() || !std::ranges::includes(known->second, own->second);
}

bool RanFunctions::has_file(const std::string& file) const {
  const auto first = code.lower_bound(file + ' ');
  return first != code.end() && first->first.starts_with(file + ' ');
}

std::vector<std::string> RanFunctions::names_of(const std::set<std::string>& functions) const {
  std::vector<std::string> found;
  for (const std::string& function : functions) {
    const std::string file = function.substr(0, function.rfind(' '));
    const auto name = names.find(function);
    if (name == names.end() || file.find('.') == std::string::npos) continue;  // made from a string
    found.push_back(name->second.empty() ? file : name->second + " (" + file + ")");
  }
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return found;
}

RanFunctions ran_functions(const std::string& file) { return parse_ran_functions(whole_file(file).value_or("")); }

// A function is written as "lib/parse.js .2.1" or "lib/parse.py Parser.parse#0", and code that was made from a string
// as "1f0c... ".
RanFunctions parse_ran_functions(const std::string& text) {
  RanFunctions ran;
  std::set<std::string> silent, seen, read_as_text;  // threads, benchmarks, files
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const json told = json::parse(line, nullptr, false);
    if (!told.is_object()) return {};  // a process was ended while it wrote
    const std::string thread = told.at("thread");
    if (!told.contains("texts")) {
      silent.insert(thread);
      continue;
    }
    silent.erase(thread);
    const auto functions = [&](const char* which) { return told.at(which).get<std::vector<std::string>>(); };
    if (told.contains("benchmark")) {
      if (!seen.insert(told["benchmark"].get<std::string>()).second) return {};
      ran.benchmarks.push_back({told.at("benchmark"), thread, functions("before"), functions("measured")});
    } else {
      for (std::string& function : functions("beside")) ran.beside.push_back(std::move(function));
    }
    for (const auto& [key, code] : {std::pair("texts", &ran.code), std::pair("idle", &ran.idle)}) {
      if (!told.contains(key)) continue;
      for (const auto& [function, texts] : told.at(key).items()) {
        for (std::size_t i = 0; i + 1 < texts.size(); i += 2) {
          ran.names[function] = texts[i];
          (*code)[function].insert(hash_text(without_comment_lines(texts[i + 1])));
        }
      }
    }
    if (told.contains("read")) read_as_text.merge(told.at("read").get<std::set<std::string>>());
  }
  // A file whose functions are unknown counts as a whole.
  std::erase_if(ran.code, [&](const auto& function) {
    return read_as_text.contains(function.first.substr(0, function.first.rfind(' ')));
  });
  return silent.empty() ? ran : RanFunctions();
}

std::set<std::string> altered_functions_of(const std::string& benchmark, const RanFunctions& before,
                                           const RanFunctions& now) {
  std::set<std::string> found;
  for (const RanFunctions::Ran& one : now.benchmarks) {
    if (one.benchmark != benchmark) continue;
    for (const std::string& function : one.measured) {
      if (now.is_altered(function, before)) found.insert(function);
    }
  }
  return found;
}

std::set<std::string> entering_nothing_altered(
    const RanFunctions& before, RanFunctions now,
    const std::function<RanFunctions(const std::set<std::string>& benchmarks)>& run) {
  std::set<std::string> found, left;
  for (const RanFunctions::Ran& one : now.benchmarks) left.insert(one.benchmark);
  for (int runs = 1, vain = 0; !now.benchmarks.empty(); ++runs) {
    const auto enters = [&](const std::vector<std::string>& functions) {
      return std::any_of(functions.begin(), functions.end(),
                         [&](const std::string& one) { return now.is_altered(one, before); });
    };
    if (enters(now.beside)) return {};
    std::map<std::string, bool> are_clean;  // threads, so far
    const std::size_t known = found.size();
    for (const RanFunctions::Ran& one : now.benchmarks) {
      const bool is_reached = enters(one.measured);
      const auto [thread, is_first] = are_clean.try_emplace(one.thread, true);
      bool& is_clean = thread->second;
      is_clean = is_clean && !enters(one.before) && !is_reached;
      if (is_clean) found.insert(one.benchmark);
      if (is_clean || is_reached || is_first) left.erase(one.benchmark);
    }
    // If code that runs before the first benchmark has changed, all benchmarks may depend on it.
    vain = found.size() == known && enters(now.benchmarks[0].before) ? vain + 1 : 0;
    if (left.empty() || vain == 2 || runs == most_runs) break;
    now = run(left);
  }
  return found;
}

}  // namespace harness
