#include "harness/process/machine/processor.h"

#include <fmt/format.h>
#include <sched.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string_view>

namespace harness {
namespace {

// Cores of one design can differ by a few per cent in their highest frequency.
constexpr double min_speed_ratio_of_same_kind = 0.9;

// Parses a list such as "0-3,8".
std::vector<int> cores_in_list(const std::string& list) {
  std::vector<int> cores;
  std::istringstream ranges(list);
  for (std::string range; std::getline(ranges, range, ',');) {
    std::istringstream numbers(range);
    int first = 0, last = 0;
    if (!(numbers >> first)) continue;
    if (!(numbers.ignore() >> last)) last = first;
    for (int core = first; core <= last && core < CPU_SETSIZE; ++core) cores.push_back(core);
  }
  return cores;
}

bool has_core(std::span<const int> cores, int core) { return std::ranges::find(cores, core) != cores.end(); }

}  // namespace

std::string Processor::line_of(const std::string& path) const {
  std::ifstream file(root_ + path);
  std::string line;
  std::getline(file, line);
  return line;
}

// Returns the value in the core's block of /proc/cpuinfo, or else the first one in the file.
std::string Processor::cpuinfo_field(const std::string& key, int core) const {
  std::ifstream file(root_ + "proc/cpuinfo");
  std::string first;
  bool is_in_block = false;
  for (std::string line; std::getline(file, line);) {
    const std::size_t colon = line.find(": ");
    if (colon == std::string::npos) continue;
    std::string value = line.substr(colon + 2);
    if (line.starts_with("processor")) is_in_block = value == std::to_string(core);
    if (!line.starts_with(key)) continue;
    if (is_in_block) return value;
    if (first.empty()) first = std::move(value);
  }
  return first;
}

ProcessorModel Processor::model(int core) const {
  // arm64 has no model name, and its cores can be of different designs (Linux, arch/arm64/kernel/cpuinfo.c).
  if (const std::string implementer = cpuinfo_field("CPU implementer", core); !implementer.empty()) {
    const std::string name = fmt::format("arm64 implementer {} part {} variant {}", implementer,
                                         cpuinfo_field("CPU part", core), cpuinfo_field("CPU variant", core));
    return {name, name};
  }
  const std::string name = cpuinfo_field("model name");
  return {name, fmt::format("{} family {} model {}", name, cpuinfo_field("cpu family"), cpuinfo_field("model\t"))};
}

bool Processor::is_virtual() const {
  if (const std::string flags = cpuinfo_field("flags"); !flags.empty())
    return flags.find("hypervisor") != std::string::npos;
  // Only x86-64 has that flag. Elsewhere, the firmware or the devices give a virtual machine away.
  const std::string product = line_of("sys/class/dmi/id/product_name");
  if (product.find(".metal") != std::string::npos || product.ends_with("-metal")) return false;
  const std::string firmware =
      line_of("sys/class/dmi/id/sys_vendor") + product + line_of("sys/firmware/devicetree/base/compatible");
  for (const std::string_view marker : {"Virtual", "-virt", "QEMU", "KVM", "VMware", "Parallels", "Xen", "xen,",
                                        "Amazon EC2", "Google Compute Engine"}) {
    if (firmware.find(marker) != std::string::npos) return true;
  }
  std::error_code ignored;
  return std::filesystem::exists(root_ + "sys/bus/virtio/devices/virtio0", ignored);
}

// Only the ratio between two cores is meaningful. Intel's hybrid processors list their efficiency cores (Linux,
// tools/perf/Documentation/intel-hybrid.txt), and other processors may give each core a capacity.
double Processor::relative_speed(int core) const {
  if (const std::string efficiency_cores = line_of("sys/devices/cpu_atom/cpus"); !efficiency_cores.empty())
    return has_core(cores_in_list(efficiency_cores), core) ? 1 : 2;
  return std::strtod(line_of(fmt::format("sys/devices/system/cpu/cpu{}/cpu_capacity", core)).c_str(), nullptr);
}

std::vector<int> Processor::fastest_of(std::vector<int> cores) const {
  double highest = 0;
  for (const int core : cores) highest = std::max(highest, relative_speed(core));
  std::erase_if(cores, [&](int core) { return relative_speed(core) < min_speed_ratio_of_same_kind * highest; });
  return cores;
}

std::string Processor::kind_of(int core) const {
  const std::vector<int> all = cores_in_list(line_of("sys/devices/system/cpu/online")), fastest = fastest_of(all);
  if (fastest.size() == all.size()) return "";
  return has_core(fastest, core) ? "performance" : "efficiency";
}

std::vector<int> Processor::threads_of(int core) const {
  return cores_in_list(line_of(fmt::format("sys/devices/system/cpu/cpu{}/topology/thread_siblings_list", core)));
}

std::vector<int> Processor::one_thread_each(const std::vector<int>& cores) const {
  std::vector<int> kept;
  for (const int core : cores) {
    if (std::ranges::none_of(threads_of(core), [&](int thread) { return has_core(kept, thread); }))
      kept.push_back(core);
  }
  return kept;
}

std::vector<int> Processor::siblings_of(std::span<const int> cores) const {
  std::vector<int> siblings;
  for (const int core : cores) {
    for (const int thread : threads_of(core)) {
      if (!has_core(cores, thread)) siblings.push_back(thread);
    }
  }
  return siblings;
}

std::vector<int> cores_away_from(std::span<const int> busy, std::span<const int> siblings, std::vector<int> cores) {
  std::erase_if(cores, [&](int core) { return has_core(busy, core); });
  const auto is_sibling = [&](int core) { return has_core(siblings, core); };
  if (!std::ranges::all_of(cores, is_sibling)) std::erase_if(cores, is_sibling);
  return cores;
}

}  // namespace harness
