// Launches servers (docs/servers.md). For each load, the versions are started afresh on one core, warmed up, and then
// loaded in short turns from another core. Each turn is a batch of the launch.
#pragma once

#include <array>
#include <span>
#include <string_view>
#include <vector>

#include "harness/pairing/launcher.h"

namespace harness {

// A server's launches have these metrics in addition to their time. They aren't judged.
namespace server_metrics {
inline constexpr std::string_view request_bytes = "request_bytes", response_bytes = "response_bytes";  // if known
inline constexpr std::string_view load_cpu_share = "load_cpu_share";  // the load's CPU time over its wall time
// These are by the benchmark's clock.
inline constexpr std::string_view first_load_ms = "first_load_ms", later_load_ms = "later_load_ms";
// These two metrics are only present if they apply.
inline constexpr std::string_view listens_beyond_loopback = "listens_beyond_loopback";
inline constexpr std::string_view ignores_children = "ignores_children";
}  // namespace server_metrics

// Returns how long the turns of a launch take for each version, if its start and warm-up took `setup_s`. More turns
// cost little if the setup is slow, and they save whole pairs, because most noise is between turns.
double server_measuring_s(double setup_s);

inline bool is_server(const Task& task) {
  return task.base_arm != nullptr && task.base_arm->suite.kind == SuiteKind::server;
}

// Whether the server is measured from its start, without a warm-up.
bool measures_first_load(const Task& task);

// Whether both tasks are short pairs of one server under one load, so that one launch measures both.
bool shares_server_launch(const Task& a, const Task& b);

// Whether the server's CPU time per request has stopped falling: the last third of the turns isn't clearly quicker than
// the third before. The longer the warm-up has lasted, the more gradual a decline this can detect.
bool is_warmed_up(std::span<const double> cpu_s);

// These work like launch_alone_together() and launch_pair_together().
std::vector<Launch> launch_server_alone(std::span<const Task* const> tasks, int core, Random& random,
                                        const Meanwhile& meanwhile, Tap* tap);
std::vector<std::array<Launch, 2>> launch_server_pair(std::span<const Task* const> tasks, int core, Random& random,
                                                      const Meanwhile& meanwhile, std::array<Tap*, 2> taps);

}  // namespace harness
