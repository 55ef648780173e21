// The program's benchmarks as a plain C interface of a reactor module: no main, no generated JavaScript. The host that
// times them is harness/bench/node; one instance holds one prepared benchmark at a time. Numbers cross as doubles
// because JavaScript has no other; text crosses as the address of a terminated string, valid until the next call.
#include "harness/bench/wasm_host.h"

#include <emscripten/emscripten.h>
#include <malloc.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <string>
#include <vector>

#include "harness/bench/bench.h"

namespace bench {
namespace {

const std::vector<Case>& cases() {
  static const std::vector<Case> all = all_cases();
  return all;
}

std::unique_ptr<Work>& work() {
  static std::unique_ptr<Work> current;
  return current;
}

const char* text(std::string value) {
  static std::string kept;
  kept = std::move(value);
  return kept.c_str();
}

// Names, units and paths are ours and hold no control characters: quotes and backslashes are all there is to escape.
std::string quoted(const std::string& value) {
  std::string out = "\"";
  for (const char c : value) {
    if (c == '"' || c == '\\') out += '\\';
    out += c;
  }
  return out + "\"";
}

const char* word(bool value) { return value ? "true" : "false"; }

std::string declaration(const Metric& metric) {
  constexpr const char* kinds[] = {"time", "bytes", "count", "share"};
  return "{\"name\":" + quoted(metric.name) + ",\"unit\":" + quoted(metric.unit) + ",\"better\":\"" +
         (metric.better == Better::less ? "less" : "more") + "\",\"kind\":\"" + kinds[int(metric.kind)] +
         "\",\"exact\":" + word(metric.exact) + ",\"primary\":" + word(metric.primary) +
         ",\"tail\":" + word(metric.tail) + ",\"least_change\":" + std::to_string(metric.least_change) + "}";
}

// The entry of one benchmark in what docs/suite-protocol.md calls the declaration.
std::string declaration(const Case& declared) {
  constexpr const char* clocks[] = {"cpu", "process_cpu", "wall"};
  const Spec& spec = *declared.spec;
  std::string tags, metrics;
  for (const std::string& tag : spec.tags) tags += (tags.empty() ? "" : ",") + quoted(tag);
  for (const Metric& metric : spec.metrics) metrics += (metrics.empty() ? "" : ",") + declaration(metric);
  return "{\"name\":" + quoted(declared.name) + ",\"version\":" + std::to_string(spec.version) + ",\"tags\":[" + tags +
         "],\"clock\":\"" + clocks[int(spec.clock)] +
         "\",\"source\":" + quoted(std::string(spec.file) + ":" + std::to_string(spec.line)) + ",\"metrics\":[" +
         metrics + "]}";
}

// Timed runs only pay for a test of `is_watching_heap` in each call of the allocator.
bool is_watching_heap = false;
double watched_bytes = 0, highest_bytes = 0;

void* counted(void* block, double sign = 1) {
  if (!is_watching_heap) [[likely]]
    return block;
  watched_bytes += sign * double(malloc_usable_size(block));
  highest_bytes = std::max(highest_bytes, watched_bytes);
  return block;
}

}  // namespace
}  // namespace bench

extern "C" {

// How many benchmarks there are; they are numbered from 0 in the order of their names.
EMSCRIPTEN_KEEPALIVE int suite_count() { return int(bench::cases().size()); }
EMSCRIPTEN_KEEPALIVE const char* suite_declaration(int i) {
  return bench::text(bench::declaration(bench::cases()[std::size_t(i)]));
}
EMSCRIPTEN_KEEPALIVE bool suite_select(bool simd) { return bench::select_wasm_lane(simd); }

// Sets one benchmark up; the calls below are about the one prepared last.
EMSCRIPTEN_KEEPALIVE void suite_prepare(int i) {
  const bench::Case& chosen = bench::cases()[std::size_t(i)];
  bench::work() = chosen.spec->make(chosen.params);
}
EMSCRIPTEN_KEEPALIVE double suite_run(double n) { return double(bench::work()->run(std::int64_t(n))); }
EMSCRIPTEN_KEEPALIVE const char* suite_check() { return bench::text(bench::work()->check()); }
EMSCRIPTEN_KEEPALIVE double suite_bytes_per_op() { return bench::work()->bytes_per_op; }
EMSCRIPTEN_KEEPALIVE double suite_items_per_op() { return bench::work()->items_per_op; }
EMSCRIPTEN_KEEPALIVE double suite_live_bytes() { return double(std::size_t(mallinfo().uordblks)); }
// Returns the most bytes that one of n calls holds above those at its start.
EMSCRIPTEN_KEEPALIVE double suite_peak_bytes(int n) {
  bench::is_watching_heap = true;
  for (bench::highest_bytes = 0; n > 0; --n) {
    bench::watched_bytes = 0;
    bench::work()->run(1);
  }
  bench::is_watching_heap = false;
  return bench::highest_bytes;
}
EMSCRIPTEN_KEEPALIVE int suite_metric_count() { return int(bench::work()->metrics.size()); }
EMSCRIPTEN_KEEPALIVE const char* suite_metric_name(int k) {
  return bench::work()->metrics[std::size_t(k)].first.c_str();
}
EMSCRIPTEN_KEEPALIVE double suite_metric(int k) { return bench::work()->metrics[std::size_t(k)].second(); }

// The linker's option --wrap sends all calls of the allocator here.
decltype(malloc) __real_malloc;
decltype(free) __real_free;
decltype(calloc) __real_calloc;
decltype(realloc) __real_realloc;
decltype(memalign) __real_memalign;
decltype(posix_memalign) __real_posix_memalign;

void* __wrap_malloc(std::size_t bytes) { return bench::counted(__real_malloc(bytes)); }
void __wrap_free(void* block) { __real_free(bench::counted(block, -1)); }
void* __wrap_calloc(std::size_t items, std::size_t bytes) { return bench::counted(__real_calloc(items, bytes)); }
void* __wrap_realloc(void* block, std::size_t bytes) {
  return bench::counted(__real_realloc(bench::counted(block, -1), bytes));
}
void* __wrap_memalign(std::size_t alignment, std::size_t bytes) {
  return bench::counted(__real_memalign(alignment, bytes));
}
void* __wrap_aligned_alloc(std::size_t alignment, std::size_t bytes) { return __wrap_memalign(alignment, bytes); }
int __wrap_posix_memalign(void** block, std::size_t alignment, std::size_t bytes) {
  const int error = __real_posix_memalign(block, alignment, bytes);
  if (error == 0) bench::counted(*block);
  return error;
}

}  // extern "C"
