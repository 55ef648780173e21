#include "harness/languages/go/go_clock.h"

#include <fstream>
#include <map>
#include <mutex>
#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/languages/go/overlay/sources.h"
#include "harness/process/process.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

// Newer versions of Go read the clock in the second file, in functions that the first file calls.
constexpr const char* timing_files[] = {"benchmark.go", "testing_other.go"};

constexpr std::pair<std::string_view, std::string_view> schedule_changes[] = {
    // Go multiplies b.N by 100 until the next run can be the last, so the run before that may take nearly as long, and
    // is thrown away. A twentieth of the final count is enough for the prediction.
    {"n = min(n, 100*last)\n", "if n > 100*last { n = min(n/20, 100*last) }\n"},
    // If the first call fills a short -benchtime because it initialises something, Go would report that call alone.
    {"b.signal <- true\n\t}()\n",
     "b.signal <- true\n\t}(); if b.N == 1 && b.benchTime.n == 0 && b.duration >= b.benchTime.d && "
     "b.duration < 60*time.Millisecond { b.runN(1) }\n"},
    {"func (b *B) run() {\n", "func (b *B) run() { defer b.ownCountAllocations(); defer ownBenchmarkEnded()\n"},
    {"var bs []InternalBenchmark\n", "benchmarks = ownOrder(benchmarks); var bs []InternalBenchmark\n"}};

std::string replace_every_occurrence(std::string text, std::string_view from, std::string_view to) {
  for (std::size_t at = text.find(from); at != text.npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
  return text;
}

void write_file(const std::string& path, std::string_view text) { std::ofstream(path) << text; }

// Writes the overlay's files and the list of them that the go tool reads. Returns the path of the list, or "".
std::string write_overlay(const std::string& testing_folder, const std::string& folder) {
  nlohmann::json replacements;
  bool has_clock = false;
  for (const char* name : timing_files) {
    const std::string source = whole_file(testing_folder + name).value_or(""), with_clock = with_own_time(source);
    has_clock = has_clock || !with_clock.empty();
    const std::string text = with_own_schedule(with_clock.empty() ? source : with_clock);
    if (text == source) continue;
    write_file(folder + "/" + name, text);
    replacements[testing_folder + name] = folder + "/" + name;
  }
  if (!has_clock) return "";
  for (const auto& [name, text] : go_clock_sources) {
    write_file(folder + "/" + name, text);
    replacements[testing_folder + name] = folder + "/" + name;
  }
  write_file(folder + "/overlay.json", nlohmann::json{{"Replace", replacements}}.dump());
  return folder + "/overlay.json";
}

}  // namespace

std::string with_own_time(const std::string& source) {
  const std::string changed =
      replace_every_occurrence(replace_every_occurrence(source, "time.Now()", "ownNow()"), "time.Since(", "ownSince(");
  return changed == source ? "" : changed;
}

std::string with_own_schedule(std::string source) {
  for (const auto& [from, to] : schedule_changes) source = replace_every_occurrence(std::move(source), from, to);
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
  if (version.empty()) return "";  // Go before 1.16, which has no -overlay
  if (outcome.exit != 0 || root.empty() || flags.find("-overlay") != flags.npos) return "";
  // This toolchain was downloaded because go.mod needs a newer Go. From Go 1.25 on, such a toolchain's files can't be
  // overlaid.
  if (!modules.empty() && root.starts_with(modules + "/")) return "";
  // Each Go installation gets one folder until this program ends. The go tool's cache depends on the contents of the
  // files and not on their paths, so nothing is built twice.
  static std::mutex mutex;  // launches are prepared in several threads
  static std::map<std::string, std::pair<TemporaryFolder, std::string>> overlays;
  const std::lock_guard lock(mutex);
  const auto [entry, is_new] = overlays.try_emplace(root);
  auto& [files, overlay] = entry->second;
  if (is_new) overlay = write_overlay(root + "/src/testing/", files.path);
  if (overlay.empty() || overlay.find(' ') != overlay.npos) return "";  // a space would end the flag
  // vet is turned off because it would look for the added files on disk.
  return flags + (flags.empty() ? "" : " ") + "-overlay=" + overlay + " -vet=off";
}

}  // namespace harness
