#include "workloads/runtime/monitor/status_file.h"

#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <deque>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <system_error>

#include "workloads/runtime/agents/core.h"
#include "workloads/runtime/latency.h"
#include "workloads/runtime/monitor/alerts/channels.h"
#include "workloads/runtime/monitor/gauges.h"
#include "workloads/runtime/state/replace_file.h"

namespace workloads::agents {
namespace {

using nlohmann::json;

constexpr std::size_t samples_kept = 240;  // two minutes at two samples a second, which fills the page's charts

constexpr std::size_t max_names = 100;

// Returns the resident memory of the whole process, not only that of its agents.
std::size_t process_bytes() {
  std::size_t total_pages = 0, resident_pages = 0;
  std::ifstream("/proc/self/statm") >> total_pages >> resident_pages;
  return resident_pages * std::size_t(sysconf(_SC_PAGESIZE));
}

// Returns the id of the running process that writes this file, or 0 if there's none.
pid_t writer_pid(const std::string& path) {
  std::ifstream file(path);
  const json status = json::parse(file, nullptr, false);
  if (!status.is_object() || status.value("state", "") != "running" || !status.value("process", json()).is_number())
    return 0;
  const pid_t process = status["process"];
  return std::filesystem::exists("/proc/" + std::to_string(process)) ? process : 0;
}

const char* exit_reason_name(ExitReason how) { return how == ExitReason::hung ? "hung" : "failed"; }

std::int64_t wall_ns() {
  return std::chrono::duration_cast<Duration>(std::chrono::system_clock::now().time_since_epoch()).count();
}

// One point in the page's charts.
struct Sample {
  std::size_t agents = 0;
  double wakeups_per_s = 0, latency_ns = 0, memory_share = 0;
};

}  // namespace

struct StatusFile::Parts {
  Parts(System& system, Plan&& settings) : core(system.core()), options(std::move(settings)), monitor(options.rules) {
    watch(system, monitor);
    for (const Shown& gauge : options.gauges) monitor.watch(gauge.name, gauge.read);
  }

  bool write(const char* state) {
    const std::uint64_t now = now_ns();
    const std::vector<swarm::Alert> changed = monitor.sample(now);
    if (options.tell && !changed.empty()) options.tell(changed);
    return swarm::replace_file(output_path(), status_json(state, now));
  }

  // If several processes have the same path, the one with the lowest id uses it. The others add their id to the name.
  std::string output_path() {
    const pid_t own_pid = getpid(), other_pid = writer_pid(options.path);
    const std::filesystem::path configured_path(options.path);
    const std::string own_path =
        configured_path.parent_path() /
        (configured_path.stem().string() + "-" + std::to_string(own_pid) + configured_path.extension().string());
    const bool uses_own_path = other_pid != 0 && other_pid < own_pid;
    if (used_own_path && !uses_own_path) std::remove(own_path.c_str());
    used_own_path = uses_own_path;
    return uses_own_path ? own_path : options.path;
  }

  std::string status_json(const char* state, std::uint64_t now) {
    const std::vector<Core::Load> load = core.load();
    const double elapsed_s = previous_ns == 0 ? 0 : double(now - previous_ns) / 1e9;
    json workers = json::array();
    double wakeups_per_s = 0;
    previous_wakeups.resize(load.size());
    for (std::size_t i = 0; i < load.size(); ++i) {
      const double rate = elapsed_s > 0 ? double(load[i].wakeups - previous_wakeups[i]) / elapsed_s : 0;
      workers.push_back({{"waiting", load[i].waiting}, {"wakeups_per_s", rate}});
      wakeups_per_s += rate;
      previous_wakeups[i] = load[i].wakeups;
    }
    previous_ns = now;
    samples.push_back({core.agents(), wakeups_per_s, double(core.latency_ns()), core.memory_share()});
    if (samples.size() > samples_kept) samples.pop_front();

    json out = {{"schema", 1},
                {"state", state},
                {"process", getpid()},
                {"written_ns", wall_ns()},
                {"running_s", double(now - started_ns) / 1e9},
                {"every_s", double(options.every.count()) / 1e9},
                {"places", core.plan().agents},
                {"workers", std::move(workers)},
                {"memory_budget_bytes", core.plan().memory.budget_bytes},
                {"process_bytes", process_bytes()},
                {"names", json::array()}};
    for (const auto& [name, named] : core.named()) {
      if (out["names"].size() == max_names) break;
      out["names"].push_back({{"name", name}, {"agents", named.agents}, {"unread_letters", named.unread_messages}});
    }
    json& history = out["history"];
    for (const Sample& sample : samples) {
      history["agents"].push_back(sample.agents);
      history["wakeups_per_s"].push_back(sample.wakeups_per_s);
      history["latency_ns"].push_back(sample.latency_ns);
      history["memory_share"].push_back(sample.memory_share);
    }
    out["gauges"] = out["alerts"] = out["suggestions"] = out["failures"] = json::array();
    for (const swarm::Gauge& gauge : monitor.gauges())
      out["gauges"].push_back({{"name", gauge.name}, {"value", gauge.value}});
    for (const swarm::Alert& alert : monitor.active()) {
      json entry = json::parse(record_of(alert));
      entry["for_s"] = double(now - alert.since_ns) / 1e9;
      out["alerts"].push_back(std::move(entry));
    }
    for (const swarm::Suggestion& suggestion : monitor.suggestions()) out["suggestions"].push_back(suggestion.action);
    for (const Core::Failure& failure : core.last_failures())
      out["failures"].push_back({{"agent", failure.ended.agent},
                                 {"name", failure.ended.name},
                                 {"how", exit_reason_name(failure.ended.how)},
                                 {"why", failure.ended.why},
                                 {"restarts", failure.ended.restarts},
                                 {"ago_s", double(now - std::min(now, failure.at_ns)) / 1e9}});
    return out.dump(-1, ' ', false, json::error_handler_t::replace);
  }

  Core& core;
  const Plan options;
  swarm::Monitor monitor;
  const std::uint64_t started_ns = now_ns();
  std::uint64_t previous_ns = 0;
  std::vector<std::uint64_t> previous_wakeups;  // each worker's count at the previous sample
  std::deque<Sample> samples;
  bool used_own_path = false;
};

StatusFile::StatusFile(System& system, Plan options) : parts_(std::make_unique<Parts>(system, std::move(options))) {
  if (!parts_->write("running")) throw std::system_error(errno, std::generic_category(), parts_->options.path);
  thread_ = std::thread([this] { run(); });
}

StatusFile::~StatusFile() {
  {
    const std::lock_guard lock(mutex_);
    ends_ = true;
  }
  changed_.notify_one();
  thread_.join();
  parts_->write("ended");
}

void StatusFile::run() {
  std::unique_lock lock(mutex_);
  for (bool was_written = true; !changed_.wait_for(lock, parts_->options.every, [this] { return ends_; });) {
    lock.unlock();
    const bool is_written = parts_->write("running");
    if (was_written && !is_written)
      print_warning("the live page has no news: " + parts_->options.path +
                    " cannot be written: " + std::strerror(errno));
    was_written = is_written;
    lock.lock();
  }
}

}  // namespace workloads::agents
