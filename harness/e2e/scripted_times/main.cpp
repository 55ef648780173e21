// The fake suite of harness/e2e/scripted.py, which reports the times in times.txt. Each line is "name nanoseconds",
// optionally followed by percentages such as "0,6" that are added to successive launches in rotation. In place of a
// time, "wrong" reports a wrong result, and "skipped" reports a benchmark that doesn't run here. This is a compiled
// program because a session starts it a hundred times, and starting awk took most of the tests' time.
// If SCRIPTED_STEPS names a folder, each launch waits until the test lets it go (Stepper in scripted.py).
//   scripted_times FILTER PLANTED OUT    PLANTED: a slowdown of all benchmarks, in per cent
//   scripted_times --FLAG...             acts as the whole suite, without its shell script; takes the protocol's flags
#include <fcntl.h>
#include <regex.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>

namespace {

constexpr double relative_noise = 0.004;  // per launch, because real times never agree in every digit

// The session derives the length of each launch's padding from its seed, so the same seed gives the same times.
std::uint64_t launch_seed() {
  const char* const padding = std::getenv("SWARMPERF_PADDING");
  return padding == nullptr ? std::uint64_t(getpid()) : std::strlen(padding);
}

// Returns a number from -0.5 to 0.5. The finalizer of splitmix64 decorrelates consecutive process ids.
double centred_random(std::uint64_t seed) {
  seed = (seed ^ (seed >> 30)) * 0xbf58476d1ce4e5b9U;
  seed = (seed ^ (seed >> 27)) * 0x94d049bb133111ebU;
  return double((seed ^ (seed >> 31)) >> 11) / double(std::uint64_t(1) << 53) - 0.5;
}

// Returns the number of this launch. Each launch adds a byte to the file, which works even if two launches do so at the
// same time.
int next_launch(const char* counter) {
  const int file = open(counter, O_WRONLY | O_CREAT | O_APPEND, 0644);
  if (file < 0 || write(file, "x", 1) != 1) return 0;
  const int count = int(lseek(file, 0, SEEK_CUR));
  close(file);
  return count;
}

// The test adds a byte to the file "allowed" for each launch that may go on, and removes it to let all of them go.
void wait_for_test(const std::string& folder) {
  const int launch = next_launch((folder + "/started").c_str());
  for (struct stat allowed = {}; stat((folder + "/allowed").c_str(), &allowed) == 0 && allowed.st_size < launch;)
    usleep(2000);
}

// Selects this launch's percentage from a list such as "0,6".
double percent_for_launch(const char* percentages, int launch) {
  int parts = 1;
  for (const char* c = percentages; *c != 0; ++c) parts += *c == ',';
  for (int skipped = launch % parts; skipped > 0; --skipped) percentages = std::strchr(percentages, ',') + 1;
  return std::atof(percentages);
}

// The parsed command line.
struct Options {
  const char* filter = "";
  const char* planted = "0";
  const char* out = "";
  bool is_list = false;
};

// Returns the part after `flag`, or null if `argument` doesn't begin with it.
const char* value_of(const char* argument, const char* flag) {
  const std::size_t length = std::strlen(flag);
  return std::strncmp(argument, flag, length) == 0 ? argument + length : nullptr;
}

Options parse_options(char** arguments) {
  Options options;
  for (char** argument = arguments + 1; *argument != nullptr; ++argument) {
    if (value_of(*argument, "--benchmark_list_tests") != nullptr) options.is_list = true;
    if (const char* value = value_of(*argument, "--benchmark_filter=")) options.filter = value;
    if (const char* value = value_of(*argument, "--benchmark_out=")) options.out = value;
    if (const char* value = value_of(*argument, "--planted=")) options.planted = value;
  }
  return options;
}

// When this program acts as the control suite, its data files are next to the executable.
bool enter_data_folder(const char* program) {
  const char* const slash = std::strrchr(program, '/');
  if (slash == nullptr || std::strcmp(slash, "/swarmperf-control") != 0) return true;
  const std::string folder(program, slash);
  return chdir(folder.c_str()) == 0;
}

bool copy(const char* from, const char* to) {
  std::FILE* const in = std::fopen(from, "r");
  std::FILE* const out = std::fopen(to, "w");
  if (in == nullptr || out == nullptr) return false;
  char part[4096];
  for (std::size_t size = 0; (size = std::fread(part, 1, sizeof part, in)) > 0;) std::fwrite(part, 1, size, out);
  std::fclose(in);
  return std::fclose(out) == 0;
}

}  // namespace

int main(int count, char** arguments) {
  if (count < 2 || !enter_data_folder(arguments[0])) return 2;
  const bool by_shell = std::strncmp(arguments[1], "--", 2) != 0;
  if (by_shell && count != 4) return 2;
  const Options options = by_shell ? Options{arguments[1], arguments[2], arguments[3]} : parse_options(arguments);
  if (options.is_list) return copy("declaration.json", options.out) ? 0 : 1;
  if (const char* const folder = std::getenv("SCRIPTED_STEPS")) wait_for_test(folder);
  regex_t filter;
  if (regcomp(&filter, options.filter, REG_EXTENDED | REG_NOSUB) != 0) return 2;
  std::FILE* const times = std::fopen("times.txt", "r");
  std::FILE* const out = std::fopen(options.out, "w");
  if (times == nullptr || out == nullptr) return 2;
  std::uint64_t seed = launch_seed() << 32;
  std::fputs("{\"benchmarks\": [", out);
  char line[4096], name[2048], time[1024], percentages[1024];
  for (const char* comma = ""; std::fgets(line, sizeof line, times) != nullptr;) {
    const int fields = std::sscanf(line, "%2047s %1023s %1023s", name, time, percentages);
    if (fields < 2 || regexec(&filter, name, 0, nullptr, 0) != 0) continue;
    std::fprintf(out, "%s{\"name\": \"%s\", \"run_type\": \"iteration\", ", comma, name);
    comma = ", ";
    if (std::strcmp(time, "wrong") == 0) {
      std::fputs("\"error_occurred\": true, \"error_message\": \"wrong result\"}", out);
      continue;
    }
    if (std::strcmp(time, "skipped") == 0) {
      std::fputs("\"skipped\": true, \"skip_message\": \"no GPU\"}", out);
      continue;
    }
    double ns =
        std::atof(time) * (1 + std::atof(options.planted) / 100) * (1 + relative_noise * centred_random(++seed));
    if (fields == 3) ns *= 1 + percent_for_launch(percentages, next_launch("count")) / 100;
    std::fprintf(out, "\"iterations\": 1, \"real_time\": %f, \"cpu_time\": %f, \"time_unit\": \"ns\"}", ns, ns);
  }
  std::fputs("]}\n", out);
  return std::fclose(out) == 0 ? 0 : 1;
}
