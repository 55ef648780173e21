#include "harness/languages/go/go_clock.h"

#include <algorithm>
#include <filesystem>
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

// A change to benchmark.go. It keeps the line numbers.
struct SourcePatch {
  std::string_view from, to;
};

constexpr SourcePatch required_patches[] = {
    {"\tb.ResetTimer()\n\tb.StartTimer()\n\tb.benchFunc(b)\n\tb.StopTimer()\n", "\tb.ownCall()\n\n\n\n"},
    {"func (b *B) StartTimer() {\n", "func (b *B) StartTimer() { b.ownBeforeStartTimer()\n"},
    {"func (b *B) ResetTimer() {\n", "func (b *B) ResetTimer() { b.ownBeforeResetTimer()\n"},
    {"\td := b.benchTime.d\n", "\td := b.ownSearch()\n"},
    {"func (b *B) run() {\n", "func (b *B) run() { defer b.ownCountAllocations(); defer b.ownBenchmarkEnded()\n"},
    {"var bs []InternalBenchmark\n", "benchmarks = ownOrder(benchmarks); var bs []InternalBenchmark\n"}};

constexpr SourcePatch parallel_patches[] = {
    // Without this one, only the threads' times show parallel work, and on a busy machine they may not.
    {"func (b *B) RunParallel(body func(*PB)) {\n", "func (b *B) RunParallel(body func(*PB)) { ownNoteParallelRun()\n"},
    // Each iteration writes to its PB. The padding to 128 bytes prevents false sharing with the program's own objects,
    // which would otherwise depend on unrelated allocations at startup.
    {"type PB struct {\n", "type PB struct { _ [96]byte\n"}};

// The added files wouldn't compile without these private names, or would mean something else.
constexpr std::string_view required_texts[] = {
    "b.duration += ",  "b.timerOn = false", "b.benchTime.n > 0", "b.duration < d", "b.netAllocs += ",
    "b.netBytes += ",  "b.importPath",      "b.failed",          "b.name",         "func (b *B) runN(n int) {",
    "*matchBenchmarks"};

// b.Loop asks this function whether to go on. `from` is the line in which that function raises its number of
// iterations, and `to` is what we insert at its start. The first releases of Go 1.24 count in another way.
constexpr std::string_view loop_function = "func (b *B) stopOrScaleBLoop() bool {";
constexpr SourcePatch loop_patches[] = {
    {"b.loop.n = uint64(predictN(",
     " if b.ownIsActive() { more := b.ownExtendLoop(); b.loop.n += uint64(more); return more > 0 }"},
    {"b.N = predictN(goalns, prevIters, timeElapsed.Nanoseconds(), prevIters)\n\tb.loopN++",
     " if b.ownIsActive() { more := b.ownExtendLoop(); if more > 0 { b.N += more; b.loopN++ }; return more > 0 }"}};

bool occurs_once(std::string_view text, std::string_view part) {
  const std::size_t first = text.find(part);
  return first != text.npos && first == text.rfind(part);
}

std::string replace_every_occurrence(std::string text, std::string_view from, std::string_view to) {
  for (std::size_t at = text.find(from); at != text.npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
  return text;
}

void write_file(const std::string& path, std::string_view text) { std::ofstream(path) << text; }

// Writes the overlay's files and the list of them that the go tool reads. Returns the path of the list, or "".
std::string write_overlay(const std::string& testing_folder, const std::string& folder) {
  std::map<std::string, std::string> files(go_clock_sources.begin(), go_clock_sources.end());
  std::string timing;
  for (const char* name : timing_files) {
    const std::string with_clock = with_own_time(whole_file(testing_folder + name).value_or(""));
    if (!with_clock.empty()) timing += files[name] = with_clock;
  }
  // A start by one clock and an end by the other would give a wrong time.
  if (timing.find("ownNow()") == timing.npos || timing.find("ownSince(") == timing.npos) return "";
  std::string& schedule = files[timing_files[0]];
  schedule = with_own_schedule(schedule.empty() ? whole_file(testing_folder + timing_files[0]).value_or("") : schedule);
  if (schedule.find("b.ownCall()") == schedule.npos) return "";
  nlohmann::json replacements;
  for (const auto& [name, text] : files) {
    const std::string path = std::filesystem::path(folder) / name;
    write_file(path, text);
    replacements[testing_folder + name] = path;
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
  const auto has = [&](std::string_view text) { return source.find(text) != source.npos; };
  const auto fits = [&](const SourcePatch& patch) { return occurs_once(source, patch.from); };
  if (!std::ranges::all_of(required_patches, fits) || !std::ranges::all_of(required_texts, has)) return source;
  if (has("func (b *B) Loop(")) {
    const SourcePatch* const patch = std::ranges::find_if(loop_patches, fits);
    if (patch == std::end(loop_patches) || !occurs_once(source, loop_function)) return source;
    source.insert(source.find(loop_function) + loop_function.size(), patch->to);
  }
  const auto apply = [&](const SourcePatch& patch) {
    source.replace(source.find(patch.from), patch.from.size(), patch.to);
  };
  std::ranges::for_each(required_patches, apply);
  for (const SourcePatch& patch : parallel_patches) {
    if (fits(patch)) apply(patch);
  }
  return source;
}

std::string go_additions() {
  std::string all;
  for (const SourcePatch& patch : parallel_patches) all += patch.to;
  for (const SourcePatch& patch : required_patches) all += patch.to;
  for (const SourcePatch& patch : loop_patches) all += patch.to;
  for (const auto& [name, text] : go_clock_sources) all += text;
  return all;
}

void add_go_variables(const std::string& folder, std::map<std::string, std::string>& variables) {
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
  if (version.empty()) return;  // Go before 1.16, which has no -overlay
  if (outcome.exit != 0 || root.empty() || flags.find("-overlay") != flags.npos) return;
  // Go downloads a toolchain into its module cache if go.mod needs a newer one, and refuses overlays for paths in that
  // cache. This prefix gives the same folder another path.
  const std::string programs = root + "/bin";
  const bool is_downloaded = !modules.empty() && root.starts_with(modules + "/");
  if (is_downloaded) root.insert(0, "/proc/self/root");
  // Each Go installation gets one folder until this program ends. The go tool's cache depends on the contents of the
  // files and not on their paths, so nothing is built twice.
  static std::mutex mutex;  // launches are prepared in several threads
  static std::map<std::string, std::pair<TemporaryFolder, std::string>> overlays;
  const std::lock_guard lock(mutex);
  const auto [entry, is_new] = overlays.try_emplace(root);
  auto& [files, overlay] = entry->second;
  if (is_new) overlay = write_overlay(root + "/src/testing/", files.path);
  if (overlay.empty() || overlay.find(' ') != overlay.npos) return;  // a space would end the flag
  // vet is turned off because it would look for the added files on disk.
  variables["GOFLAGS"] = flags + (flags.empty() ? "" : " ") + "-overlay=" + overlay + " -vet=off";
  if (!is_downloaded) return;
  variables["GOROOT"] = root;
  const char* const inherited = std::getenv("PATH");  // The installed go would reset GOROOT when it switches.
  variables.try_emplace("PATH", inherited != nullptr ? inherited : "").first->second.insert(0, programs + ":");
}

}  // namespace harness
