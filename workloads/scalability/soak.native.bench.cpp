// 50 agents under a steady load, to which something happens all the time: each is asked 100 times a second, whatever
// becomes of the answers, and twenty times a second one fails with a question in hand and is started again. One
// operation is a fifth of a second. A question counts as served when it was answered rightly within 5 ms of the instant
// at which it was due; a monitor watches the time of each turn; the processor's share is that of the whole process,
// waiting included. `answering` is how many different agents answered what was asked at once, at its least.
//
// `answered_in_time` is the share of questions that got a right answer within the 500 ms that a recovery may take.
// ci/studies/availability.py runs this load for 20 minutes, or for a day.
//
// With SOAK_FOLDER the monitor takes its rules from rules.json in it, if there is one, appends every alert to
// alerts.jsonl and writes metrics.prom anew with every operation; what could not be written is a wrong result.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "harness/bench/bench.h"
#include "workloads/allocated_bytes.h"
#include "workloads/peak_memory.h"
#include "workloads/runtime/latency.h"
#include "workloads/runtime/monitor/alerts/channels.h"
#include "workloads/runtime/monitor/alerts/exposition.h"
#include "workloads/runtime/monitor/alerts/rules_file.h"
#include "workloads/runtime/monitor/monitor.h"
#include "workloads/scalability/classifiers.h"
#include "workloads/scalability/open_loop.h"

namespace {

using namespace bench;
using namespace workloads::swarm;
using workloads::now_ns, workloads::wait_until;

constexpr std::size_t agents = 50, turns = 20;
constexpr std::uint64_t turn_ns = 10'000'000, deadline_ns = 5'000'000, recovery_deadline_ns = 500'000'000;
constexpr char watched[] = "coordination_latency_ns";

std::string folder() {
  const char* named = std::getenv("SOAK_FOLDER");
  return named == nullptr ? "" : named;
}

void refuse(const std::string& path, const std::string& problem) {
  std::fprintf(stderr, "%s: %s\n", path.c_str(), problem.c_str());
  std::exit(2);
}

// Ends the program on a folder that is none and a file that is wrong: a soak of a day should not begin under other
// rules than those wanted, nor keep nothing of its alerts.
std::vector<Rule> rules() {
  if (folder().empty()) return usual_rules();
  if (!std::filesystem::is_directory(folder())) refuse(folder(), "SOAK_FOLDER is no folder");
  const std::string path = folder() + "/rules.json";
  std::error_code none;
  if (std::filesystem::symlink_status(path, none).type() == std::filesystem::file_type::not_found) return usual_rules();
  const std::ifstream file(path);
  if (!file) refuse(path, "it cannot be read");
  std::ostringstream text;
  text << file.rdbuf();
  RulesFile read = read_rules(text.str());
  if (!read.problem.empty()) refuse(path, read.problem);
  for (const Rule& rule : read.rules) {
    if (rule.gauge != watched) refuse(path, "a soak has no gauge '" + rule.gauge + "', only " + watched);
  }
  return std::move(read.rules);
}

class Soak {
 public:
  Soak() {
    if (!folder().empty()) channels_.add(file_channel(folder() + "/alerts.jsonl"));
    monitor_.watch(watched, [this] { return latency_ns_; });
  }

  // Returns how many of a thousand were answered rightly, in time or not.
  std::size_t run() {
    std::size_t right = 0;
    // Questions that were due during a stall are late, even if they belong to the next operation.
    const std::uint64_t begin_ns = now_ns(), start_ns = begin_ns - backlog_ns_, end_ns = start_ns + turns * turn_ns;
    const std::clock_t before = std::clock();
    for (std::size_t turn = 0; turn < turns; ++turn) {
      const std::uint64_t due_ns = start_ns + turn * turn_ns;
      wait_until(due_ns);
      if (turn % 5 == 0) crew_.fail((failed_ += 7) % agents);
      const std::size_t answered = crew_.ask(agents, due_ns + recovery_deadline_ns);
      answered_in_time_ += double(crew_.right_in_time());
      latency_ns_ = double(now_ns() - due_ns);
      answering_ = std::min(answering_, crew_.answered());
      const std::vector<Alert> changed = monitor_.sample(now_ns());
      for (const Alert& alert : changed) alerts_ += alert.turn == Alert::Turn::begun;
      channels_.tell(changed);
      right += answered;
      if (latency_ns_ <= double(deadline_ns)) served_ += double(answered);
      asked_ += agents;
    }
    if (!folder().empty()) metrics_lost_ += !write_exposition(monitor_, folder() + "/metrics.prom");
    wait_until(end_ns);
    backlog_ns_ = now_ns() - end_ns;
    processor_ns_ += double(std::clock() - before) * (1e9 / CLOCKS_PER_SEC);
    elapsed_ns_ += double(now_ns() - begin_ns);
    return right;
  }
  double available() const { return served_ / asked_; }
  double answered_in_time() const { return answered_in_time_ / asked_; }
  double processor() const { return processor_ns_ / elapsed_ns_; }
  double alerts() const { return double(alerts_); }
  double answering() const { return double(answering_); }
  // Of what belongs into the folder.
  std::uint64_t unwritten() const { return channels_.lost() + metrics_lost_; }
  std::size_t failures() const { return crew_.failures(); }

 private:
  workloads::classifiers::Crew crew_{workloads::agents::SystemOptions{.agents = 512}, agents};
  Monitor monitor_{rules()};
  Channels channels_;
  std::uint64_t metrics_lost_ = 0, backlog_ns_ = 0;
  std::size_t failed_ = 0, answering_ = agents, alerts_ = 0;
  double latency_ns_ = 0;
  double served_ = 0, answered_in_time_ = 0, asked_ = 0, processor_ns_ = 0, elapsed_ns_ = 0;
};

BENCH({.name = "scalability/soak",
       .version = 2,
       .tags = {"two-cores"},  // Answers are only in time if the load has a core of its own.
       .clock = Clock::wall,
       .metrics = {{.name = "available", .unit = "1", .better = Better::more, .kind = Kind::share, .primary = true},
                   {.name = "answered_in_time", .unit = "1", .better = Better::more, .kind = Kind::share},
                   {.name = "processor", .unit = "1", .kind = Kind::share},
                   {.name = "answering", .unit = "1", .better = Better::more},
                   {.name = "alerts", .unit = "1"},
                   {.name = "resident_bytes", .unit = "B", .kind = Kind::bytes}},
       .make = [](const Params&) -> std::unique_ptr<Work> {
         auto soak = std::make_shared<Soak>();
         return op([soak] { return soak->run(); })
             .items(double(agents * turns))
             .metric("available", [soak] { return soak->available(); })
             .metric("answered_in_time", [soak] { return soak->answered_in_time(); })
             .metric("processor", [soak] { return soak->processor(); })
             .metric("answering", [soak] { return soak->answering(); })
             .metric("alerts", [soak] { return soak->alerts(); })
             .metric("resident_bytes", workloads::peak_memory_bytes)
             .expect([soak](std::size_t right) -> std::string {
               if (soak->failures() == 0) return "no agent failed";
               if (soak->unwritten() > 0)
                 return std::to_string(soak->unwritten()) + " alerts or metrics could not be written to " + folder();
               return right == agents * turns ? "" : std::to_string(right) + " of 1000 answered rightly";
             });
       }});

// The same load, with a line in memory.csv after each second of it. ci/studies/soak.py turns those into a slope.
BENCH({.name = "memory/soak",
       .tags = {"on-demand"},
       .clock = Clock::wall,
       .metrics = {{.name = "resident_bytes", .unit = "B", .kind = Kind::bytes, .primary = true},
                   {.name = "live_bytes", .unit = "B", .kind = Kind::bytes}},
       .make = [](const Params&) -> std::unique_ptr<Work> {
         auto soak = std::make_shared<Soak>();
         return op([soak, operations = std::size_t(0), wrong = std::size_t(0)]() mutable {
                  wrong += agents * turns - soak->run();
                  if (++operations % 5 == 0 && !folder().empty()) {
                    std::ofstream(folder() + "/memory.csv", std::ios::app)
                        << std::fixed << 1e-9 * double(now_ns()) << ',' << operations * agents * turns << ','
                        << soak->failures() << ',' << workloads::resident_bytes() << ',' << workloads::allocated_bytes()
                        << '\n';
                  }
                  return wrong;
                })
             .metric("resident_bytes", workloads::resident_bytes)
             .metric("live_bytes", workloads::allocated_bytes)
             .expect([](std::size_t wrong) { return wrong == 0 ? "" : std::to_string(wrong) + " answers were wrong"; });
       }});

}  // namespace
