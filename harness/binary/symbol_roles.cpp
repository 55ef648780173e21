#include "harness/binary/symbol_roles.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <initializer_list>
#include <set>

namespace harness {
namespace {

constexpr std::string_view mangled_state = "RN9benchmark5StateE", mangled_const_state = "RKN9benchmark5StateE";

bool starts_with_any(std::string_view text, std::initializer_list<std::string_view> starts) {
  return std::any_of(starts.begin(), starts.end(), [&](std::string_view start) { return text.starts_with(start); });
}

// Matches the variable that BENCHMARK(BM_sort) defines, "_benchmark_12BM_sort", but not a user's variable such as
// "my_benchmark_data".
bool is_registration(std::string_view symbol) {
  constexpr std::string_view word = "_benchmark_";
  for (std::size_t at = symbol.find(word); at != std::string_view::npos; at = symbol.find(word, at + 1)) {
    std::size_t begin = at;
    while (begin > 0 && std::isdigit(symbol[begin - 1]) != 0) --begin;
    std::size_t length = 0;
    std::from_chars(symbol.data() + begin, symbol.data() + at, length);
    const bool is_complete_name = length > word.size() && at + length <= symbol.size();
    if (is_complete_name && std::isdigit(symbol[at + word.size()]) != 0) return true;
  }
  return false;
}

// Matches a function that takes a const bench::Params&, or std::function's invoker for one in libstdc++ or libc++.
bool is_work_factory(std::string_view symbol) {
  const auto has = [&](std::string_view word) { return symbol.find(word) != std::string_view::npos; };
  return symbol.ends_with("RKN5bench6ParamsE") ||
         (symbol.starts_with("_ZNSt17_Function_handlerIFSt10unique_ptrIN5bench4WorkE") && has("9_M_invoke")) ||
         (symbol.starts_with("_ZNSt3__210__function6__func") && has("5bench") && has("4WorkE") && has("EclE"));
}

std::set<std::string_view> words_of_text(std::string_view text) {
  std::set<std::string_view> words;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find(' '), text.size());
    words.insert(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return words;
}

// Matches "100", "-1", "n:100", "threads:2" and "real_time".
bool is_argument(std::string_view part) {
  if (part == "real_time" || part == "manual_time" || part == "process_time") return true;
  const std::size_t colon = part.rfind(':');
  const std::string_view value = colon == std::string_view::npos ? part : part.substr(colon + 1);
  return !value.empty() && value.find_first_not_of("0123456789.-s") == std::string_view::npos &&
         value.find_first_of("0123456789") != std::string_view::npos;
}

// Undoes the renaming in glibc's headers, which depends on its version: __isoc23_strtol and __isoc99_sscanf follow a
// newer standard, and __memcpy_chk is used if the compiler knows the buffer's size.
std::string_view without_glibc_renaming(std::string_view symbol) {
  constexpr std::string_view standard = "__isoc99_", checked = "_chk";
  if (symbol.starts_with("__isoc") && symbol.size() > standard.size()) return symbol.substr(standard.size());
  if (symbol.starts_with("__") && symbol.ends_with(checked))
    return symbol.substr(2, symbol.size() - 2 - checked.size());
  return symbol;
}

}  // namespace

bool is_initialiser(std::string_view symbol) {
  return starts_with_any(symbol,
                         {"_GLOBAL__", "_Z41__static_initialization_and_destruction_0", "__cxx_global_var_init"});
}

// Go's initialisers are "example.org/x.init", and "example.org/x.init.0" for an init() in the package's sources.
namespace {

std::string_view without_go_package(std::string_view symbol) {
  const std::string_view in_package = symbol.substr(symbol.rfind('/') + 1);
  return in_package.substr(in_package.find('.') + 1);
}

}  // namespace

bool is_test_in_go(std::string_view symbol) {
  const std::string_view name = without_go_package(symbol);
  const bool has_prefix = name.starts_with("Test") || name.starts_with("Example") || name.starts_with("Fuzz");
  return has_prefix && name.size() < symbol.size() && name != "TestMain";
}

bool runs_first_in_go(std::string_view symbol) {
  const std::string_view name = without_go_package(symbol);
  for (const std::string_view start : {"init.", "map.init."}) {
    if (name.starts_with(start) && name.find_first_not_of("0123456789", start.size()) == std::string_view::npos)
      return true;
  }
  return name == "init" || name == "TestMain";
}

BenchmarkSignature benchmark_signature(std::string_view symbol) {
  if (is_initialiser(symbol)) return BenchmarkSignature::nothing;  // It's named after its file's first function.
  if (is_work_factory(symbol)) return BenchmarkSignature::params;
  if (symbol.find(mangled_const_state) != std::string_view::npos) return BenchmarkSignature::const_state;
  const std::size_t at = symbol.find(mangled_state);
  // Within namespace benchmark, mangled names abbreviate the namespace, as in
  // benchmark::internal::LambdaBenchmark<...>::Run.
  const bool is_in_benchmark_namespace = starts_with_any(symbol, {"_ZN9benchmark", "_ZNK9benchmark"});
  if (is_in_benchmark_namespace && symbol.find("RKNS_5StateE") != std::string_view::npos)
    return BenchmarkSignature::const_state;
  if (at == std::string_view::npos && is_in_benchmark_namespace && symbol.find("RNS_5StateE") != std::string_view::npos)
    return BenchmarkSignature::state_and_more;
  if (at == std::string_view::npos) return BenchmarkSignature::nothing;
  // The symbol of "BM_x(benchmark::State&)" ends with that type, unless the compiler adds a suffix such as ".cold".
  const std::size_t end = at + mangled_state.size();
  return end == symbol.size() || symbol[end] == '.' ? BenchmarkSignature::state : BenchmarkSignature::state_and_more;
}

std::string plain_name(std::string name) {
  name = name.substr(0, name.find('<', name.starts_with("(") ? 1 : 0));
  const std::size_t scope = name.rfind("::");
  if (scope != std::string::npos) name.erase(0, scope + 2);
  const std::size_t type = name.rfind(' ');
  return type == std::string::npos ? name : name.substr(type + 1);
}

// The public functions are listed individually, because some projects put their own benchmarks into this namespace.
bool is_google_benchmark_symbol(std::string_view symbol) {
  std::string_view name = symbol;
  for (const std::string_view start : {"_ZN9benchmark", "_ZNK9benchmark"}) {
    if (symbol.starts_with(start)) name.remove_prefix(start.size());
  }
  return name.size() < symbol.size() &&
         starts_with_any(name, {"8internal", "5State", "7Fixture", "9Benchmark", "17RegisterBenchmark", "10Initialize",
                                "22RunSpecifiedBenchmarks", "27ReportUnrecognizedArguments", "8Shutdown",
                                "16AddCustomContext", "18GetDefaultTimeUnit", "18SetDefaultTimeUnit"});
}

bool is_registry(std::string_view symbol) {
  // These are the registries of Google Benchmark and harness/bench, and the standard library's stream initialiser.
  return starts_with_any(symbol, {"_ZN9benchmark8internal", "_ZZN9benchmark8internal", "_ZGVZN9benchmark8internal",
                                  "_ZZN5bench12_GLOBAL__N_15specsEvE", "_ZGVZN5bench12_GLOBAL__N_15specsEvE"}) ||
         symbol.find("8__ioinit") != std::string_view::npos || is_registration(symbol);
}

bool has_hidden_effect(std::string_view symbol) {
  for (const std::string_view word : {"6locale6global", "15sync_with_stdio", "6thread15_M_start_thread",
                                      "15set_new_handler", "13set_terminate", "14set_unexpected"}) {
    if (symbol.find(word) != std::string_view::npos) return true;
  }
  if (starts_with_any(symbol,
                      {"source:",        "_ZSt",           "_ZNSt",  "_ZNKSt", "_ZNSa",          "_ZNKSs",
                       "_ZNSs",          "_ZNSo",          "_ZNSi",  "_ZNSd",  "_ZTV",           "_ZTI",
                       "_ZTS",           "_ZTT",           "_Zn",    "_Zd",    "_ZN10__cxxabiv", "_ZN9__gnu_cxx",
                       "_ZN9benchmark",  "_ZNK9benchmark", "__cxa_", "__gxx_", "_Unwind_",       "__stack_chk",
                       "_GLOBAL_OFFSET", "__dso_handle",   "__tls_", "_ITM_",  "__gmon_",        "__aarch64_"}))
    return false;
  static const std::set<std::string_view> harmless = words_of_text(
      "malloc calloc realloc free posix_memalign aligned_alloc abort exit _exit getenv secure_getenv getpid sysconf "
      "__assert_fail __errno_location __libc_single_threaded __cpu_model __cpu_indicator_init environ time "
      "clock_gettime qsort bsearch "
      "printf fprintf sprintf snprintf vsnprintf vfprintf puts fputs putc putchar fputc fwrite fflush stdin stdout "
      "stderr iprintf fiprintf siprintf sniprintf __small_printf __small_fprintf __small_sprintf "
      "sscanf memcpy memmove memset memcmp memchr memrchr "
      "strlen strnlen strcmp strncmp strcasecmp strcpy strncpy strcat strncat strchr strrchr strstr strdup strerror "
      "strspn strcspn strpbrk strtol strtoll strtoul strtoull strtod strtof atoi atol atoll atof wcslen wmemcpy "
      "wmemset "
      "isalpha isalnum isdigit isspace isupper islower isprint ispunct isxdigit tolower toupper __ctype_b_loc "
      "__ctype_tolower_loc __ctype_toupper_loc abs labs "
      "pthread_mutex_lock pthread_mutex_unlock pthread_mutex_init pthread_mutex_destroy pthread_once "
      "pthread_rwlock_init pthread_rwlock_rdlock pthread_rwlock_wrlock pthread_rwlock_unlock __pthread_key_create "
      "sin cos tan asin acos atan atan2 sinh cosh tanh exp exp2 expm1 log log2 log10 log1p pow sqrt cbrt hypot fmod "
      "floor ceil round trunc rint nearbyint lround llround lrint ldexp frexp fmin fmax "
      "sinf cosf tanf atanf atan2f tanhf expf exp2f logf log2f log10f powf sqrtf cbrtf hypotf fmodf floorf ceilf "
      "roundf "
      "truncf lroundf fminf fmaxf");
  return !harmless.contains(without_glibc_renaming(symbol));
}

BenchmarkName parsed_name(const std::string& benchmark) {
  std::vector<std::string> parts(1);
  int depth = 0;
  for (const char c : benchmark) {
    if (c == '<') ++depth;
    if (c == '>') --depth;
    if (c == '/' && depth <= 0) {
      parts.emplace_back();
    } else {
      parts.back() += c;
    }
  }
  BenchmarkName name{.function = plain_name(parts[0]), .others = {}};
  for (std::size_t i = 1; i < parts.size(); ++i) {
    if (!is_argument(parts[i])) name.others.push_back(parts[i]);
  }
  return name;
}

}  // namespace harness
