// Reads the kernel's counters of how a core has spent its time since boot.
#pragma once

#include <array>
#include <optional>

namespace harness {

// The fields of /proc/stat in ticks, as proc(5) lists them: user, nice, system, idle, iowait, irq, softirq, steal.
using CoreTicks = std::array<double, 8>;

// Returns nothing if /proc/stat has no line for the core, or if the machine is assumed to be quiet.
std::optional<CoreTicks> core_ticks(int core);

}  // namespace harness
