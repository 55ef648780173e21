#include "harness/suite/go_clock.h"

#include <fstream>
#include <map>
#include <mutex>
#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/suite/fair_clock/go/sources.h"
#include "harness/suite/process.h"
#include "harness/suite/temporary.h"
#include "harness/whole_file.h"

namespace harness {
namespace {

// Newer versions have the clock in the second one, in functions that the first one calls.
constexpr const char* timed_in[] = {"benchmark.go", "testing_other.go"};

constexpr std::pair<std::string_view, std::string_view> schedule_changes[] = {
    // Go multiplies b.N by 100 until the next run can be the last, so the run before that may take nearly as long, and
    // is thrown away. A twentieth is enough to predict from.
    {"n = min(n, 100*last)\n", "if n > 100*last { n = min(n/20, 100*last) }\n"},
    // If the first call fills a short -benchtime because it initialises something, Go would report that call alone.
    {"b.signal <- true\n\t}()\n",
     "b.signal <- true\n\t}(); if b.N == 1 && b.benchTime.n == 0 && b.duration >= b.benchTime.d && "
     "b.duration < 60*time.Millisecond { b.runN(1) }\n"},
    {"func (b *B) run() {\n", "func (b *B) run() { defer ownBenchmarkEnded()\n"},
    {"var bs []InternalBenchmark\n", "benchmarks = ownOrder(benchmarks); var bs []InternalBenchmark\n"}};

std::string replaced(std::string text, std::string_view from, std::string_view to) {
  for (std::size_t at = text.find(from); at != text.npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
  return text;
}

void write_file(const std::string& path, std::string_view text) { std::ofstream(path) << text; }

// Writes the files that replace others, and the list of them that the go tool reads. Returns the path of the list, or
// "".
std::string overlay_for(const std::string& testing, const std::string& folder) {
  nlohmann::json replace;
  bool has_clock = false;
  for (const char* name : timed_in) {
    const std::string source = whole_file(testing + name).value_or(""), timed = with_own_time(source);
    has_clock = has_clock || !timed.empty();
    const std::string text = with_own_schedule(timed.empty() ? source : timed);
    if (text == source) continue;
    write_file(folder + "/" + name, text);
    replace[testing + name] = folder + "/" + name;
  }
  if (!has_clock) return "";
  for (const auto& [name, text] : go_clock_sources) {
    write_file(folder + "/" + name, text);
    replace[testing + name] = folder + "/" + name;
  }
  write_file(folder + "/overlay.json", nlohmann::json{{"Replace", replace}}.dump());
  return folder + "/overlay.json";
}

}  // namespace

std::string with_own_time(const std::string& source) {
  const std::string changed = replaced(replaced(source, "time.Now()", "ownNow()"), "time.Since(", "ownSince(");
  return changed == source ? "" : changed;
}

std::string with_own_schedule(std::string source) {
  for (const auto& [from, to] : schedule_changes) source = replaced(std::move(source), from, to);
  return source;
}

std::string go_additions() {
  std::string all;
  for (const auto& [from, to] : schedule_changes) all += to;
  for (const auto& [name, text] : go_clock_sources) all += text;
  return all;
}

std::string go_flags(const std::string& folder) {
  Command command;
  command.arguments = {"go", "env", "GOROOT", "GOMODCACHE", "GOVERSION", "GOFLAGS"};
  command.folder = folder;
  command.output = Command::Keep::whole;
  const Outcome outcome = run(command, {});
  std::istringstream lines(outcome.output);
  std::string root, modules, version, flags;
  std::getline(lines, root);
  std::getline(lines, modules);
  std::getline(lines, version);
  std::getline(lines, flags);
  if (version.empty()) return "";  // before 1.16, which has the first -overlay
  if (outcome.exit != 0 || root.empty() || flags.find("-overlay") != flags.npos) return "";
  // There it fetched itself, because go.mod wants a newer one, and replaces no files (from 1.25 on).
  if (!modules.empty() && root.starts_with(modules + "/")) return "";
  // One folder for each Go that is met, as long as this program runs. The go tool looks at what the files hold, and not
  // at where they are: it builds nothing twice.
  static std::mutex only_one;  // launches are prepared in several threads
  static std::map<std::string, std::pair<TemporaryFolder, std::string>> known;
  const std::lock_guard lock(only_one);
  const auto [place, is_new] = known.try_emplace(root);
  auto& [files, overlay] = place->second;
  if (is_new) overlay = overlay_for(root + "/src/testing/", files.path);
  if (overlay.empty() || overlay.find(' ') != overlay.npos) return "";  // a blank ends a flag
  // It would look for the new files where they are not.
  return flags + (flags.empty() ? "" : " ") + "-overlay=" + overlay + " -vet=off";
}

}  // namespace harness
