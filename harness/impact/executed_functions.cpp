#include "harness/impact/executed_functions.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include "harness/source/comments.h"
#include "harness/support/hash_text.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

using nlohmann::json;

constexpr int max_trial_runs = 8;  // limits the reruns that show which benchmarks enter changed code

}  // namespace

void ExecutedFunctions::learn_from(const ExecutedFunctions& other) {
  for (const auto* functions : {&other.code, &other.idle}) {
    for (const auto& [function, hashes] : *functions) code[function].insert(hashes.begin(), hashes.end());
  }
  names.insert(other.names.begin(), other.names.end());
}

bool ExecutedFunctions::is_altered(const std::string& function, const ExecutedFunctions& before) const {
  const auto own = code.find(function), known = before.code.find(function);
  if (own == code.end()) return false;
  return known == before.code.end() || !std::ranges::includes(known->second, own->second);
}

bool ExecutedFunctions::has_file(const std::string& file) const {
  const auto first = code.lower_bound(file + ' ');
  return first != code.end() && first->first.starts_with(file + ' ');
}

std::vector<std::string> ExecutedFunctions::names_of(const std::set<std::string>& functions) const {
  std::vector<std::string> result;
  for (const std::string& function : functions) {
    const std::string file = function.substr(0, function.rfind(' '));
    const auto name = names.find(function);
    if (name == names.end() || file.find('.') == std::string::npos) continue;  // evaluated code
    result.push_back(name->second.empty() ? file : name->second + " (" + file + ")");
  }
  result.erase(std::unique(result.begin(), result.end()), result.end());
  return result;
}

ExecutedFunctions read_executed_functions(const std::string& file) {
  return parse_executed_functions(whole_file(file).value_or(""));
}

// A function's ID looks like "lib/parse.js .2.1" or "lib/parse.py Parser.parse#0". Code that was evaluated from a
// string has an ID like "1f0c... ".
ExecutedFunctions parse_executed_functions(const std::string& text) {
  ExecutedFunctions executed;
  std::set<std::string> unreported_threads, benchmark_names, read_as_text;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const json record = json::parse(line, nullptr, false);
    if (!record.is_object()) return {};  // A process was killed while writing.
    const std::string thread = record.at("thread");
    if (!record.contains("texts")) {
      unreported_threads.insert(thread);
      continue;
    }
    unreported_threads.erase(thread);
    const auto functions = [&](const char* field) { return record.at(field).get<std::vector<std::string>>(); };
    if (record.contains("benchmark")) {
      if (!benchmark_names.insert(record["benchmark"].get<std::string>()).second) return {};
      executed.benchmarks.push_back({record.at("benchmark"), thread, functions("before"), functions("measured")});
    } else {
      for (std::string& function : functions("beside")) executed.beside.push_back(std::move(function));
    }
    for (const auto& [key, code] : {std::pair("texts", &executed.code), std::pair("idle", &executed.idle)}) {
      if (!record.contains(key)) continue;
      for (const auto& [function, texts] : record.at(key).items()) {
        for (std::size_t i = 0; i + 1 < texts.size(); i += 2) {
          executed.names[function] = texts[i];
          (*code)[function].insert(hash_text(without_comment_lines(texts[i + 1])));
        }
      }
    }
    if (record.contains("read")) read_as_text.merge(record.at("read").get<std::set<std::string>>());
  }
  // If a file was also read as text, forget its functions, so that the whole file is compared.
  std::erase_if(executed.code, [&](const auto& function) {
    return read_as_text.contains(function.first.substr(0, function.first.rfind(' ')));
  });
  return unreported_threads.empty() ? executed : ExecutedFunctions();
}

std::set<std::string> altered_functions_of(const std::string& benchmark, const ExecutedFunctions& before,
                                           const ExecutedFunctions& now) {
  std::set<std::string> result;
  for (const ExecutedFunctions::BenchmarkRun& entry : now.benchmarks) {
    if (entry.benchmark != benchmark) continue;
    for (const std::string& function : entry.measured) {
      if (now.is_altered(function, before)) result.insert(function);
    }
  }
  return result;
}

std::set<std::string> find_unaffected_benchmarks(
    const ExecutedFunctions& before, ExecutedFunctions now,
    const std::function<ExecutedFunctions(const std::set<std::string>& benchmarks)>& run) {
  std::set<std::string> unaffected, undecided;
  for (const ExecutedFunctions::BenchmarkRun& entry : now.benchmarks) undecided.insert(entry.benchmark);
  for (int runs = 1, futile_runs = 0; !now.benchmarks.empty(); ++runs) {
    const auto enters_changed_code = [&](const std::vector<std::string>& functions) {
      return std::any_of(functions.begin(), functions.end(),
                         [&](const std::string& entry) { return now.is_altered(entry, before); });
    };
    if (enters_changed_code(now.beside)) return {};
    std::map<std::string, bool> is_clean_by_thread;  // whether each thread has run only unchanged code so far
    const std::size_t previous_count = unaffected.size();
    for (const ExecutedFunctions::BenchmarkRun& entry : now.benchmarks) {
      const bool is_affected = enters_changed_code(entry.measured);
      const auto [thread, is_first] = is_clean_by_thread.try_emplace(entry.thread, true);
      bool& is_clean = thread->second;
      is_clean = is_clean && !enters_changed_code(entry.before) && !is_affected;
      if (is_clean) unaffected.insert(entry.benchmark);
      if (is_clean || is_affected || is_first) undecided.erase(entry.benchmark);
    }
    // If code that runs before the first benchmark has changed, all benchmarks may depend on it.
    futile_runs =
        unaffected.size() == previous_count && enters_changed_code(now.benchmarks[0].before) ? futile_runs + 1 : 0;
    if (undecided.empty() || futile_runs == 2 || runs == max_trial_runs) break;
    now = run(undecided);
  }
  return unaffected;
}

}  // namespace harness
