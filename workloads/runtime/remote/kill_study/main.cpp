// Repeatedly kills one of four worker processes, and measures how long recovery takes.
//
//   kill_study [KILLS]      default: 100
//
// Each worker is a standby for eight journals, and counts the messages of the journals that it owns. A fifth process
// posts messages continuously, and tracks which of them the server acknowledged. Each kill hits a worker that owns a
// journal; recovery is complete when others have saved a message in all of its journals. Meanwhile, the fifth process
// asks the workers questions that take up to a third of a second, and measures how soon it learns that a recipient has
// died. Exits with 1 if a message is lost or counted twice, or a question times out.
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <random>
#include <set>
#include <sstream>
#include <thread>

#include "workloads/runtime/latency.h"
#include "workloads/runtime/remote/child_process.h"
#include "workloads/runtime/remote/kill_study/wait_until.h"
#include "workloads/runtime/remote/local_server.h"
#include "workloads/runtime/remote/remote.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;
using workloads::now_ns;

constexpr int processes = 4, journals = 8, responders_per_process = 5;

std::string journal_name(int journal) { return "sum-" + std::to_string(journal); }

// Messages are consecutive numbers from 1, so the state (the message count) must equal the last message.
Agent count_messages(Context& self, Remote remote, int number, bool is_first_choice) {
  const Address clerk = remote.address_of("clerk");
  if (!is_first_choice) co_await self.sleep(500ms);
  for (;;) {
    Journal journal = co_await Journal::stand_by(self, remote, journal_name(number));
    std::uint64_t count = journal.state().empty() ? 0 : std::stoull(journal.state());
    try {
      for (;;) {
        const std::optional<std::string> message = co_await journal.next(self);
        const bool is_in_order = std::stoull(*message) == ++count;
        co_await journal.save(self, std::to_string(count));
        std::ostringstream report;
        report << number << ' ' << getpid() << ' ' << count << ' ' << is_in_order;
        self.send(clerk, report.str());
      }
    } catch (const Superseded&) {  // The machine stalled, and another worker took over.
    }
  }
}

Agent answer_slowly(Context& self) {
  for (std::minstd_rand random{static_cast<unsigned>(getpid())};;) {
    Message question = co_await self.receive();
    co_await self.sleep(std::chrono::milliseconds{random() % 300});
    self.reply(question, "done");
  }
}

void report_failure(const AgentExit& agent_exit) {
  if (agent_exit.how != ExitReason::finished)
    std::fprintf(stderr, "kill_study: an agent has failed: %s\n", agent_exit.why.c_str());
}

int run_worker(const std::string& server, int index) {
  System system({.on_end = report_failure});
  const Remote remote(system, {.server = server});
  for (int number = 0; number < journals; ++number)
    system.spawn(count_messages, remote, number, number % processes == index);
  for (int i = 0; i < responders_per_process; ++i) remote.share("answers", system.spawn(answer_slowly));
  system.run();
  return 1;
}

pid_t start_worker(const std::string& server, int index) {
  return start_child("/proc/self/exe", {"--work", server, std::to_string(index)});
}

// The progress of each journal, as reported to the agent "clerk".
struct Progress {
  struct Row {
    pid_t reader = 0;
    std::uint64_t count = 0, saved_ns = 0;
  };
  std::mutex mutex;
  std::array<Row, journals> rows;
  std::string error;
  std::array<std::atomic<std::uint64_t>, journals> acknowledged{};
  std::atomic<bool> should_stop{false};
  std::atomic<std::uint64_t> killed_ns{0};
  std::vector<std::uint64_t> detection_delays_ns;  // The time from a kill until the asking agent noticed it.
};

// A lost question is attributed to the most recent kill.
Agent ask_repeatedly(Context& self, Remote remote, Progress* progress) {
  const Address answers = remote.address_of("answers");
  while (!progress->should_stop) {
    const std::uint64_t asked_ns = now_ns();
    const Message answer = co_await self.ask(answers, "question", 10s);
    if (answer) continue;
    const std::uint64_t noticed_ns = now_ns();
    if (progress->killed_ns == 0) {  // No worker has registered the name yet.
      co_await self.sleep(1ms);
      continue;
    }
    const std::lock_guard lock(progress->mutex);
    progress->detection_delays_ns.push_back(noticed_ns - std::max(asked_ns, progress->killed_ns.load()));
    if (answer.missing() == Missing::late) progress->error = "a question had neither an answer nor an end";
  }
}

Agent collect_reports(Context& self, Progress* progress) {
  for (;;) {
    const Message message = co_await self.receive();
    std::istringstream report(message.body());
    int number = 0;
    Progress::Row row;
    bool is_in_order = false;
    report >> number >> row.reader >> row.count >> is_in_order;
    row.saved_ns = now_ns();
    const std::lock_guard lock(progress->mutex);
    if (!is_in_order) progress->error = journal_name(number) + " has a wrong message at " + std::to_string(row.count);
    // The last report of a killed process may arrive after its successor's first.
    if (row.count > progress->rows[std::size_t(number)].count) progress->rows[std::size_t(number)] = row;
  }
}

Agent post_messages(Context& self, Remote remote, Progress* progress, int number) {
  for (std::uint64_t i = 1; !progress->should_stop; ++i) {
    const std::string text = std::to_string(i);
    co_await remote.post(self, journal_name(number), text, 60s);
    progress->acknowledged[std::size_t(number)] = i;
  }
}

// Takes over all journals, and checks that their states and unread messages account for every message.
Agent verify_journals(Context& self, Remote remote, Progress* progress, System* system) {
  for (int number = 0; number < journals; ++number) {
    Journal journal = co_await Journal::open(self, remote, journal_name(number), 30s);
    std::uint64_t count = journal.state().empty() ? 0 : std::stoull(journal.state());
    bool is_in_order = true;
    for (;;) {
      const std::optional<std::string> message = co_await journal.next(self, 500ms);
      if (!message) break;
      is_in_order &= std::stoull(*message) == ++count;
    }
    const std::uint64_t expected = progress->acknowledged[std::size_t(number)];
    const std::lock_guard lock(progress->mutex);
    if (!is_in_order || count < expected)
      progress->error =
          journal_name(number) + " has " + std::to_string(count) + " messages; want " + std::to_string(expected);
  }
  system->stop();
}

int run_study(int kills) {
  const LocalServer server;
  std::map<pid_t, int> workers;
  Progress progress;
  System system({.on_end = report_failure});
  const Remote remote(system, {.server = server.url()});
  remote.share("clerk", system.spawn(collect_reports, &progress));
  for (int i = 0; i < processes; ++i) workers[start_worker(server.url(), i)] = i;
  for (int number = 0; number < journals; ++number) system.spawn(post_messages, remote, &progress, number);
  for (int i = 0; i < processes * responders_per_process; ++i) system.spawn(ask_repeatedly, remote, &progress);
  const auto all_journals_have_readers = [&] {
    return std::all_of(progress.rows.begin(), progress.rows.end(),
                       [](const Progress::Row& row) { return row.reader != 0; });
  };
  if (!wait_until(progress, all_journals_have_readers))
    return std::fprintf(stderr, "kill_study: the processes do not work\n"), 1;

  std::mt19937 random(7);
  std::vector<std::uint64_t> pauses_ns;
  for (int i = 0; i < kills; ++i) {
    std::this_thread::sleep_for(std::chrono::milliseconds{50 + random() % 200});
    pid_t victim = 0;
    std::set<std::size_t> orphans;
    {
      const std::lock_guard lock(progress.mutex);
      victim = progress.rows[random() % journals].reader;
      for (std::size_t number = 0; number < journals; ++number) {
        if (progress.rows[number].reader == victim) orphans.insert(number);
      }
    }
    const std::uint64_t killed_ns = now_ns();
    progress.killed_ns = killed_ns;
    kill_child(victim);
    std::uint64_t last_ns = killed_ns;
    const bool has_recovered = wait_until(progress, [&] {
      std::erase_if(orphans, [&](std::size_t number) {
        if (progress.rows[number].reader == victim) return false;
        last_ns = std::max(last_ns, progress.rows[number].saved_ns);
        return true;
      });
      return orphans.empty();
    });
    if (!has_recovered) return std::fprintf(stderr, "kill_study: work does not go on after kill %d\n", i + 1), 1;
    pauses_ns.push_back(last_ns - killed_ns);
    const int index = workers[victim];
    workers.erase(victim);
    workers[start_worker(server.url(), index)] = index;
  }

  progress.should_stop = true;
  system.spawn(verify_journals, remote, &progress, &system);
  system.run();
  for (const auto& [worker, index] : workers) kill_child(worker);
  const std::lock_guard lock(progress.mutex);
  if (!progress.error.empty()) return std::fprintf(stderr, "kill_study: %s\n", progress.error.c_str()), 1;
  std::uint64_t messages = 0;
  for (const auto& count : progress.acknowledged) messages += count;
  std::printf(
      "%d kills, %lu messages acknowledged, each counted once; work went on after %.0f ms (median), %.0f ms at most\n",
      kills, (unsigned long)messages, workloads::percentile(pauses_ns, 0.5) / 1e6,
      workloads::percentile(pauses_ns, 1) / 1e6);
  std::printf("%zu questions were lost; whoever had asked knew after %.0f ms (median), %.0f ms at most\n",
              progress.detection_delays_ns.size(), workloads::percentile(progress.detection_delays_ns, 0.5) / 1e6,
              workloads::percentile(progress.detection_delays_ns, 1) / 1e6);
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  try {
    if (argc == 4 && argv[1] == std::string("--work")) return run_worker(argv[2], std::atoi(argv[3]));
    const int kills = argc == 1 ? 100 : argc == 2 ? std::atoi(argv[1]) : 0;
    if (kills < 1) return std::fprintf(stderr, "kill_study: want the number of kills, 1 or more\n"), 2;
    return run_study(kills);
  } catch (const std::exception& e) {
    std::fprintf(stderr, "kill_study: %s\n", e.what());
    return 2;
  }
}
