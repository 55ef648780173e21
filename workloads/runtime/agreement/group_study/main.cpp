// Four processes agree on values through a NATS server, while faults are injected into one of them at a time.
//
//   group_study kill [TIMES]       kills one, and restarts it from its file
//   group_study freeze [TIMES]     suspends one for a second, as in a network partition, and resumes it
//   group_study two-faced [TIMES]  one keeps sending conflicting messages; runs for TIMES * 10 decisions
//
// Every process proposes values continuously, and reports their log indexes. The exit code is 1 if two processes
// report different values for an index, or if an acknowledged value is lost.
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <random>
#include <sstream>
#include <thread>

#include "workloads/runtime/agreement/group.h"
#include "workloads/runtime/agreement/testing.h"
#include "workloads/runtime/latency.h"
#include "workloads/runtime/remote/child_process.h"
#include "workloads/runtime/remote/kill_study/wait_until.h"
#include "workloads/runtime/remote/local_server.h"
#include "workloads/runtime/remote/remote.h"
#include "workloads/runtime/testing.h"

namespace {

using namespace workloads::agents;
using namespace workloads::agreement;
using namespace std::chrono_literals;
using workloads::now_ns;

constexpr unsigned processes = 4;

std::string numbered_name(const char* what, unsigned member) { return what + std::to_string(member); }

void report_failure(const AgentExit& agent_exit) {
  if (agent_exit.how != ExitReason::finished)
    std::fprintf(stderr, "group_study: an agent has failed: %s\n", agent_exit.why.c_str());
}

Agent propose(Context& self, Remote remote, Group group, unsigned own_index) {
  const Address clerk = remote.address_of("clerk");
  for (int i = 0;; ++i) {
    const std::string value = std::to_string(own_index) + "/" + std::to_string(getpid()) + "/" + std::to_string(i);
    const std::uint64_t index = co_await group.propose(self, value);
    self.send(clerk, std::to_string(own_index) + " " + std::to_string(index) + " " + value);
  }
}

Agent serve_reads(Context& self, Group group) {
  while (Message message = co_await self.receive()) {
    std::string value = co_await group.read(self, std::stoull(message.body()), 10s);
    self.reply(message, std::move(value));
  }
}

// A two-faced member runs as two groups that share a key. This agent forwards every message to both of them.
Agent forward(Context& self, std::vector<Address> to) {
  for (;;) {
    const Message message = co_await self.receive();
    for (const Address recipient : to) self.send(recipient, message.body());
  }
}

int run_worker(const std::string& server, unsigned own_index, const std::string& file) {
  System system({.on_end = report_failure});
  const Remote remote(system, {.server = server});
  std::vector<Address> members;
  for (unsigned i = 0; i < processes; ++i) members.push_back(remote.address_of(numbered_name("member-", i)));
  if (file == "two-faced") {
    std::vector<Address> halves;
    for (unsigned half = 0; half < 2; ++half) {
      const Group group(system, members_of(processes)[own_index]);
      std::vector<Address> recipients = members;
      for (unsigned i = half; i < processes; i += 2) recipients[i] = nobody;
      group.meet(recipients);
      halves.push_back(group.address());
      system.spawn(propose, remote, group, own_index);
    }
    remote.share(numbered_name("member-", own_index), system.spawn(forward, halves));
  } else {
    const Group group(system, members_of(processes)[own_index], file);
    remote.share(numbered_name("member-", own_index), group.address());
    remote.share(numbered_name("log-", own_index), system.spawn(serve_reads, group));
    group.meet(members);
    system.spawn(propose, remote, group, own_index);
  }
  system.run();
  return 1;
}

struct Acknowledgements {
  std::mutex mutex;
  std::map<std::uint64_t, std::string> values;    // keyed by log index
  std::array<std::uint64_t, processes> counts{};  // number of values acknowledged to each member
  std::string error;
};

Agent collect_acknowledgements(Context& self, Acknowledgements* acks, unsigned two_faced_member) {
  for (;;) {
    const Message message = co_await self.receive();
    std::istringstream report(message.body());
    unsigned member = 0;
    std::uint64_t index = 0;
    std::string value;
    report >> member >> index >> value;
    if (member == two_faced_member) continue;
    const std::lock_guard lock(acks->mutex);
    ++acks->counts.at(member);
    const auto [known, is_new] = acks->values.emplace(index, value);
    if (!is_new && known->second != value) acks->error = "place " + std::to_string(index) + " has two values";
  }
}

int study(const std::string& fault, int times) {
  const bool is_kill = fault == "kill";
  const unsigned two_faced_member = fault == "two-faced" ? 3 : processes;
  const workloads::TemporaryFolder folder;
  const LocalServer server;
  Acknowledgements acks;
  System system({.on_end = report_failure});
  const Remote remote(system, {.server = server.url()});
  remote.share("clerk", system.spawn(collect_acknowledgements, &acks, two_faced_member));
  const auto start = [&](unsigned own_index) {
    const std::string file =
        own_index == two_faced_member ? "two-faced" : folder.path + "/" + std::to_string(own_index);
    return start_child("/proc/self/exe", {"--work", server.url(), std::to_string(own_index), file});
  };
  std::array<pid_t, processes> workers{};
  for (unsigned i = 0; i < processes; ++i) workers[i] = start(i);
  // Waits until every honest member except `excluded` has had enough new values acknowledged that each member must have
  // had a turn as the proposer.
  const auto makes_progress = [&](unsigned excluded) {
    std::array<std::uint64_t, processes> before{};
    {
      const std::lock_guard lock(acks.mutex);
      before = acks.counts;
    }
    return wait_until(acks, [&] {
      for (unsigned i = 0; i < processes; ++i) {
        if (i != excluded && i != two_faced_member && acks.counts[i] <= before[i] + processes) return false;
      }
      return true;
    });
  };
  if (!makes_progress(two_faced_member))
    return std::fprintf(stderr, "group_study: the processes do not agree on anything\n"), 1;

  std::mt19937 random(7);
  std::vector<std::uint64_t> pauses_ns;
  for (int i = 0; i < times; ++i) {
    if (two_faced_member < processes) {
      const std::size_t target_count = std::size_t(i + 1) * 10;
      if (!wait_until(acks, [&] { return acks.values.size() >= target_count; })) break;
      continue;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds{50 + random() % 100});
    const unsigned victim = random() % processes;
    const std::uint64_t start_ns = now_ns();
    if (is_kill) {
      kill_child(workers[victim]);
    } else {
      kill(workers[victim], SIGSTOP);
    }
    if (!makes_progress(victim)) return std::fprintf(stderr, "group_study: nothing is decided any more\n"), 1;
    pauses_ns.push_back(now_ns() - start_ns);
    if (is_kill) {
      workers[victim] = start(victim);
    } else {
      std::this_thread::sleep_for(1s);
      kill(workers[victim], SIGCONT);
    }
    if (!makes_progress(processes))
      return std::fprintf(stderr, "group_study: member %u does not come back\n", victim), 1;
  }

  std::map<std::uint64_t, std::string> values;
  {
    const std::lock_guard lock(acks.mutex);
    values = acks.values;
  }
  const Address log = remote.address_of("log-0");
  std::size_t lost = 0;
  system.spawn([&](Context& self) -> Agent {
    for (const auto& [index, value] : values) {
      std::string request = std::to_string(index);
      const Message answer = co_await self.ask(log, std::move(request), 10s);
      lost += !answer || answer.body() != value;
    }
    system.stop();
  });
  system.run();
  for (const pid_t worker : workers) kill_child(worker);
  const std::lock_guard lock(acks.mutex);
  if (!acks.error.empty()) return std::fprintf(stderr, "group_study: %s\n", acks.error.c_str()), 1;
  if (lost > 0) return std::fprintf(stderr, "group_study: %zu values are gone\n", lost), 1;
  std::printf("%s %d times: %zu values acknowledged, all there, the same for all", fault.c_str(), times, values.size());
  if (!pauses_ns.empty()) {
    std::printf("; the others went on after %.0f ms (median), %.0f ms at most",
                workloads::percentile(pauses_ns, 0.5) / 1e6, workloads::percentile(pauses_ns, 1) / 1e6);
  }
  std::printf("\n");
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  try {
    if (arguments.size() == 4 && arguments[0] == "--work")
      return run_worker(arguments[1], unsigned(std::atoi(arguments[2].c_str())), arguments[3]);
    const int times = arguments.size() == 2 ? std::atoi(arguments[1].c_str()) : 100;
    const bool is_known =
        !arguments.empty() && (arguments[0] == "kill" || arguments[0] == "freeze" || arguments[0] == "two-faced");
    if (!is_known || arguments.size() > 2 || times < 1)
      return std::fprintf(stderr, "group_study: want kill, freeze or two-faced, and how many times\n"), 2;
    return study(arguments[0], times);
  } catch (const std::exception& e) {
    std::fprintf(stderr, "group_study: %s\n", e.what());
    return 2;
  }
}
