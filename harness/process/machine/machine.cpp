#include "harness/process/machine/machine.h"

#include <fmt/format.h>
#include <sched.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <numeric>
#include <string>

#include "harness/process/clocks/core_ticks.h"
#include "harness/process/machine/cpu_quota.h"
#include "harness/process/machine/processor.h"

namespace harness {
namespace {

std::string first_line(const std::string& path) {
  std::ifstream file(path);
  std::string line;
  std::getline(file, line);
  return line;
}

std::string os_name() {
  std::ifstream file("/etc/os-release");
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with("PRETTY_NAME=")) return line.substr(13, line.size() - 14);
  }
  return "unknown system";
}

const std::vector<int>& fastest_allowed_cores() {
  static const std::vector<int> cores = Processor().fastest_of(allowed_cores());
  return cores;
}

}  // namespace

Machine this_machine() {
  utsname kernel = {};
  uname(&kernel);
  struct sysinfo memory = {};
  sysinfo(&memory);
  const double memory_gib = double(memory.totalram) * memory.mem_unit / double(1 << 30);
  const auto cores = allowed_cores().size();
  const Processor processor;
  const int core = measuring_core();
  const ProcessorModel model = processor.model(core);
  Machine machine;
  machine.machine_class = fmt::format("{}, {} {}, {:.0f} GiB, {}", model.identity, cores, cores == 1 ? "core" : "cores",
                                      memory_gib, os_name());
  // Only where it takes something away: machines without a limit keep the class of their history.
  if (const auto quota = cpu_quota(); quota && *quota < double(cores))
    machine.machine_class += fmt::format(", limited to {:.3g} cores", *quota);
  if (const std::string kind = processor.kind_of(core); !kind.empty())
    machine.machine_class += fmt::format(", on {} cores", kind);
  const std::string governor = first_line("/sys/devices/system/cpu/cpu0/cpufreq/scaling_governor");
  machine.details = nlohmann::json{{"cpu", model.name},
                                   {"cores", cores},
                                   {"memory_gib", memory_gib},
                                   {"system", os_name()},
                                   {"kernel", kernel.release},
                                   {"virtual", processor.is_virtual()},
                                   {"governor", governor.empty() ? "not visible" : governor},
                                   {"l2", first_line("/sys/devices/system/cpu/cpu0/cache/index2/size")},
                                   {"l3", first_line("/sys/devices/system/cpu/cpu0/cache/index3/size")},
                                   {"aslr", first_line("/proc/sys/kernel/randomize_va_space")}}
                        .dump();
  machine.fingerprint = fmt::format("{:016x}", std::hash<std::string>{}(machine.machine_class + machine.details));
  return machine;
}

std::vector<int> allowed_cores() {
  // As they were before leave_core() took one away.
  static const cpu_set_t at_start = [] {
    cpu_set_t now;
    CPU_ZERO(&now);
    sched_getaffinity(0, sizeof now, &now);
    return now;
  }();
  std::vector<int> cores;
  for (int core = 0; core < CPU_SETSIZE; ++core) {
    if (CPU_ISSET(std::size_t(core), &at_start)) cores.push_back(core);
  }
  return cores;
}

std::string beside_this_executable(const std::string& name) {
  namespace fs = std::filesystem;
  std::error_code none;
  const fs::path path = fs::read_symlink("/proc/self/exe", none).parent_path() / name;
  return fs::exists(path, none) ? path.string() : "";
}

int measuring_core() { return cpu_quota() ? measuring_cores().back() : fastest_allowed_cores().back(); }

std::vector<int> measuring_cores() {
  std::vector<int> cores = Processor().one_thread_each(fastest_allowed_cores());
  if (cores.size() > 2) cores.erase(cores.begin());
  const double quota = cpu_quota().value_or(double(cores.size()));
  utsname names = {};
  uname(&names);
  return cores_within_quota(std::move(cores), quota, names.nodename);
}

void leave_core(int core) { leave_cores({&core, 1}); }

void leave_cores(std::span<const int> cores) {
  const std::vector<int> others = cores_away_from(cores, Processor().siblings_of(cores), allowed_cores());
  cpu_set_t set;
  CPU_ZERO(&set);
  for (const int core : others.empty() ? allowed_cores() : others) CPU_SET(std::size_t(core), &set);
  sched_setaffinity(0, sizeof set, &set);
}

StealMeter::StealMeter(int core) : core_(core), before_(read(core)) {}

std::optional<double> StealMeter::share() const {
  const auto now = read(core_);
  if (!before_ || !now || now->total <= before_->total) return std::nullopt;
  return (now->steal - before_->steal) / (now->total - before_->total);
}

std::optional<StealMeter::Ticks> StealMeter::read(int core) {
  const auto ticks = core_ticks(core);
  if (!ticks) return std::nullopt;
  return Ticks{.steal = ticks->back(), .total = std::accumulate(ticks->begin(), ticks->end(), 0.0)};
}

}  // namespace harness
