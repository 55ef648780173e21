// watch: what a session has measured so far, while it goes on elsewhere. It only reads the store, and ends with the
// session. Of a comparison it shows both sides and the change; what that proves is the session's own to say. With
// --http the report's page shows it, whichever session is the newest, and a page of its own shows running agents.
#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <tuple>

#include "harness/cli/verb.h"
#include "harness/config/config.h"
#include "harness/config/policy.h"
#include "harness/process/machine/machine_queue.h"
#include "harness/process/starting/interrupt.h"
#include "harness/report/facts.h"
#include "harness/report/html.h"
#include "harness/report/live/local_server.h"
#include "harness/report/live/page.h"
#include "harness/runs/session_details.h"
#include "harness/screens/interim_results.h"
#include "harness/screens/summary_table.h"
#include "harness/store/liveness.h"
#include "harness/store/store.h"
#include "harness/text/json.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/progress.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"
#include "harness/text/row_values.h"
#include "harness/text/text.h"

namespace cli::watch_verb {
namespace {

using namespace harness;
using namespace screens;

constexpr double told_wait_s = 10;  // a shorter wait is no news

struct WatchOptions {
  Common common;
  bool once = false;
  double every_s = 1;
  bool http = false;
  int port = 7400;  // no well-known service has it
  std::string agents = "agents.json";
};

bool is_running(const Session& session) {
  return session.state == SessionState::running && is_alive(session.process, session.process_started);
}

// The newest session that measures: what is imported was measured elsewhere, and what confirms another one is a part of
// it.
Session newest(Store& store) {
  std::vector<Session> sessions = store.sessions();
  std::erase_if(sessions, [](const Session& session) {
    return session.kind == SessionKind::import || session.kind == SessionKind::confirm;
  });
  const auto last = std::max_element(sessions.begin(), sessions.end(),
                                     [](const Session& a, const Session& b) { return a.id < b.id; });
  if (last == sessions.end())
    throw Error(Exit::usage, "nothing to watch: the database has no session yet; start one: swarmperf run");
  return *last;
}

// A profile has two sides as well, and compares functions.
bool is_comparison(const Session& session) {
  return session.base && session.head && (session.kind == SessionKind::ab || session.kind == SessionKind::gate);
}

struct Seen {
  Session session;
  std::string state;  // of the session, or "interrupted"
  double elapsed_s = 0;
  std::vector<Launch> launches;               // of the new side, where there are two
  std::vector<InterimResult> compared = {};   // where there are two
  std::vector<InterimResult> confirmed = {};  // what is measured again, because it looked slower or faster
  double waited_s = 0;                        // for the machine, before the first launch
  std::optional<double> left_s = {};          // as the session expects it
};

double tolerance_of(const Session& session) {
  return parse_session_details(session).tolerance.value_or(Policy().tolerance);
}

std::optional<double> left_of(const Session& session) {
  for (const MachineUser& user : machine_users()) {
    const std::int64_t left_s = user.until_s - now_ns() / 1'000'000'000;
    if (user.process == session.process && !user.cores.empty() && left_s > 0) return double(left_s);
  }
  return std::nullopt;
}

Seen look(Store& store, const Session& session) {
  Seen seen = {session, session.state.text(), 0, store.launches(session.id)};
  if (is_comparison(session)) {
    seen.compared = interim_results(seen.launches, tolerance_of(session));
    for (const Session& s : store.sessions()) {
      if (s.parent == session.id && s.kind == SessionKind::confirm)
        seen.confirmed = interim_results(store.launches(s.id), tolerance_of(session));
    }
  }
  if (!seen.launches.empty()) seen.waited_s = double(seen.launches.front().started_ns - session.started_ns) / 1e9;
  std::erase_if(seen.launches, [](const Launch& l) { return l.side == Side::base || is_self_check(l); });
  if (session.state == SessionState::running && !is_running(session)) seen.state = "interrupted";
  const std::int64_t until_ns = is_running(session) ? now_ns() : session.ended_ns.value_or(session.started_ns);
  seen.elapsed_s = double(until_ns - session.started_ns) / 1e9;
  if (is_running(session)) seen.left_s = left_of(session);
  return seen;
}

// "63 %, 13 s left", where the session knows.
std::string left_text(const Seen& seen) {
  if (!seen.left_s) return "";
  const double spent_s = seen.elapsed_s - (seen.launches.empty() ? 0 : seen.waited_s);
  return fmt::format(", {:.0f} %, about {} left", 100 * spent_s / (spent_s + *seen.left_s),
                     duration_text(*seen.left_s));
}

// Whether it has a place in the queue, and no core yet.
bool is_waiting(const Seen& seen) {
  const std::vector<MachineUser> users = machine_users();
  return seen.launches.empty() && is_running(seen.session) &&
         std::any_of(users.begin(), users.end(), [&](const MachineUser& user) {
           return user.process == seen.session.process && user.cores.empty();
         });
}

std::string title_of(const Seen& seen) {
  if (is_waiting(seen))
    return fmt::format("session #{} {}: waiting for the machine, {} so far", seen.session.id, seen.session.kind,
                       duration_text(seen.elapsed_s));
  const auto failed = std::count_if(seen.launches.begin(), seen.launches.end(),
                                    [](const Launch& l) { return !l.failure.empty() && !set_aside(l); });
  std::string head = fmt::format("session #{} {}: {}, {}", seen.session.id, seen.session.kind, seen.state,
                                 number_of(seen.launches.size(), "process"));
  if (seen.elapsed_s > 0) head += fmt::format(" in {:.0f} s", seen.elapsed_s);
  if (failed > 0) head += fmt::format(", {} failed", failed);
  head += left_text(seen);
  if (seen.waited_s >= told_wait_s) head += fmt::format(" (waited {} for the machine)", duration_text(seen.waited_s));
  return head;
}

// Who measures on this machine and who waits, where somebody does.
std::string queue_text() {
  const std::vector<MachineUser> users = machine_users();
  const bool waits =
      std::any_of(users.begin(), users.end(), [](const MachineUser& user) { return user.cores.empty(); });
  std::string text;
  for (const MachineUser& user : users) {
    if (waits)
      text += fmt::format("{}: {}\n", user.cores.empty() ? "waiting" : "measuring",
                          user_text(user, now_ns() / 1'000'000'000));
  }
  return text;
}

std::string text_of(const Seen& seen) {
  std::string text = title_of(seen) + "\n" + queue_text() + "\n";
  if (!is_comparison(seen.session)) return text + summary_table(summarise(seen.launches));
  text += fmt::format("base   {}\nhead   {}\n\n", visible(seen.session.base->label), visible(seen.session.head->label));
  text += seen.compared.empty() ? "nothing is compared yet\n" : interim_table(seen.compared);
  if (!seen.confirmed.empty()) text += "\nmeasured again, to confirm it:\n" + interim_table(seen.confirmed);
  return text;
}

nlohmann::json rows_json(const std::vector<InterimResult>& rows) {
  nlohmann::json out = nlohmann::json::array();
  for (const auto& [v, is_open] : rows) out.push_back(json_of(v));
  return out;
}

std::string json_of(const Seen& seen) {
  nlohmann::json out = json_head(seen.session.machine);
  out["session"] = {{"id", seen.session.id},
                    {"kind", seen.session.kind},
                    {"state", seen.state},
                    {"launches", seen.launches.size()},
                    {"elapsed_s", seen.elapsed_s}};
  out["session"]["left_s"] = seen.left_s ? nlohmann::json(*seen.left_s) : nlohmann::json(nullptr);
  out["compared"] = rows_json(seen.compared);
  out["results"] = summary_json(summarise(seen.launches));
  return json_text(out);
}

// What the page shows of the newest session. A store that is not there yet is no error here: it may come.
nlohmann::json measurement(const Common& common) {
  try {
    const auto store = open_sqlite(path_to_show(common), Access::read);
    const Seen seen = look(*store, newest(*store));
    nlohmann::json rows = nlohmann::json::array();
    if (is_comparison(seen.session)) {
      for (const auto& [v, is_open] : seen.compared) {
        const RowValues values = row_values(v, "");
        rows.push_back({v.series.benchmark, v.series.lane, values.base.text(), values.head.text(),
                        v.change ? change_text(*v.change, v) : "", std::to_string(v.pairs)});
      }
      return {{"title", title_of(seen)},
              {"columns", {"Benchmark", "Base", "Head", "Change", "Pairs"}},
              {"rows", std::move(rows)}};
    }
    for (const SeriesSummary& s : summarise(seen.launches)) {
      if (!s.series.primary && s.series.mode != Mode::insn) continue;
      const std::string impl = s.series.impl == own_impl ? "" : s.series.impl + ", ";
      const auto value = [&](double x) { return with_unit(x, shown_unit(s.series)); };
      rows.push_back({s.series.benchmark, impl + s.series.lane, value(s.median),
                      s.interval ? fmt::format("{} to {}", value(s.interval->lo), value(s.interval->hi)) : "",
                      std::to_string(s.per_launch.size())});
    }
    return {{"title", title_of(seen)}, {"rows", std::move(rows)}};
  } catch (const Error& error) {
    if (error.is_interrupt()) throw;
    return {{"missing", std::string("No measurement: ") + error.what()}};
  }
}

// The page shows this above the report: how far the session is, and who measures next on this machine.
nlohmann::json progress_of(const Seen& seen, bool has_agents) {
  nlohmann::json stages = nlohmann::json::array(), queue = nlohmann::json::array(), share;
  const auto add = [&](const std::string& text, const char* state) { stages.push_back({text, state}); };
  const bool runs = is_running(seen.session);
  if (is_waiting(seen)) {
    add(fmt::format("waiting for the machine, {} so far", duration_text(seen.elapsed_s)), "now");
  } else if (!runs) {
    add(fmt::format("{} after {}", seen.state, duration_text(seen.elapsed_s)),
        seen.session.state == SessionState::done ? "done" : "now");
  } else {
    if (seen.waited_s >= told_wait_s) add("waited " + duration_text(seen.waited_s), "done");
    add("first measurement", seen.confirmed.empty() ? "now" : "done");
    if (!seen.confirmed.empty()) add("second measurement", "now");
    if (seen.left_s) {
      const double spent_s = seen.elapsed_s - (seen.launches.empty() ? 0 : seen.waited_s);
      share = spent_s / (spent_s + *seen.left_s);
      add(fmt::format("about {} left", duration_text(*seen.left_s)), "");
    }
  }
  for (const MachineUser& user : machine_users()) {
    if (user.cores.empty()) queue.push_back(visible(user_text(user, now_ns() / 1'000'000'000)));
  }
  return {{"title", title_of(seen)}, {"share", share}, {"steps", stages},
          {"every_s", runs ? 1 : 5}, {"queue", queue}, {"agents", has_agents}};
}

std::vector<Verdict> verdicts_of(const std::vector<InterimResult>& rows) {
  std::vector<Verdict> out;
  out.reserve(rows.size());
  for (const InterimResult& row : rows) out.push_back(row.seen);
  return out;
}

// The newest session as a page: what it has measured so far, or its report once it's over.
class NewestPage {
 public:
  explicit NewestPage(const WatchOptions& options) : options_(options) {}

  live::Resource page() {
    const bool has_agents = !live::read_agent_status(options_.agents).contains("missing");
    try {
      const std::string db = path_to_show(options_.common);
      const auto store = open_sqlite(db, Access::read);
      const Seen seen = look(*store, newest(*store));
      const bool runs = is_running(seen.session);
      const auto state = std::tuple(std::filesystem::last_write_time(db), std::filesystem::file_size(db), runs);
      if (state != state_ || facts_.is_null()) {
        facts_ = runs
                     ? page::facts_so_far(*store, seen.session, verdicts_of(seen.compared), verdicts_of(seen.confirmed))
                     : page::facts(*store, {.session = report_of(seen.session),
                                            .project = find_project("."),
                                            .journal = shared_journal(options_.common),
                                            .is_served = true});
        state_ = state;
      }
      facts_["live"] = progress_of(seen, has_agents);
      if (nlohmann::json& share = facts_["live"]["share"]; share.is_number()) {
        const std::optional<double> shown = shares_[seen.session.id].next(share.get<double>());
        share = shown ? nlohmann::json(*shown) : nlohmann::json();
      }
      return {"text/html", page::as_html(facts_)};
    } catch (const Error& error) {
      if (error.is_interrupt()) throw;
      if (has_agents) return {"text/html", live::page};
      nlohmann::json facts = page::no_facts("No measurement yet", visible(error.what()));
      facts["served"] = true;
      facts["live"] = {{"title", ""},
                       {"share", nullptr},
                       {"steps", nlohmann::json::array()},
                       {"every_s", 2},
                       {"queue", nlohmann::json::array()},
                       {"agents", false}};
      return {"text/html", page::as_html(facts)};
    }
  }

 private:
  // A profile has no report of its own, and a comparison with the last release is in that of its gate.
  static std::string report_of(const Session& session) {
    return session.kind == SessionKind::profile ? "" : std::to_string(session.parent.value_or(session.id));
  }

  const WatchOptions& options_;
  std::map<std::int64_t, RisingShare> shares_;  // by session
  nlohmann::json facts_;
  std::tuple<std::filesystem::file_time_type, std::uintmax_t, bool> state_;  // that the facts were made from
};

Exit serve_page(const WatchOptions& options) {
  live::LocalServer server(std::uint16_t(options.port));
  NewestPage newest_page(options);
  fmt::print("http://127.0.0.1:{}/ shows running agents and measurements; Ctrl-C ends it\n", server.port());
  std::fflush(stdout);
  server.serve([&](const std::string& path) -> live::Resource {
    if (path == "/") return newest_page.page();
    if (path == "/agents") return {"text/html", live::page};
    if (path != "/state.json") return {};
    return {"application/json", json_text({{"measurement", measurement(options.common)},
                                           {"agents", live::read_agent_status(options.agents)},
                                           {"others", live::read_sibling_statuses(options.agents)}})};
  });
  return Exit::ok;
}

// Returns when so much time has passed; throws when a signal has come.
void wait_for(double seconds) {
  pollfd signal = {interrupt_fd(), POLLIN, 0};
  poll(&signal, 1, int(seconds * 1000));
  throw_if_interrupted();
}

Exit watch_verb(const WatchOptions& options) {
  if (options.http) return serve_page(options);
  const auto store = open_sqlite(path_to_show(options.common), Access::read);
  const std::int64_t watched = newest(*store).id;
  const bool redraws = isatty(STDOUT_FILENO) == 1;
  while (true) {
    const std::vector<Session> all = store->sessions();
    const auto found = std::find_if(all.begin(), all.end(), [&](const Session& s) { return s.id == watched; });
    if (found == all.end()) throw Error(Exit::store, fmt::format("session #{} is no longer in the database", watched));
    const bool last = options.once || !is_running(*found);
    const bool draws = redraws && !options.once && !options.common.json;
    // Where nothing can be drawn over, only the end is printed.
    if (draws || last) {
      const Seen seen = look(*store, *found);
      fmt::print("{}{}", draws ? "\033[H\033[2J" : "", options.common.json ? json_of(seen) : text_of(seen));
    }
    std::fflush(stdout);
    if (last) return Exit::ok;
    wait_for(options.every_s);
  }
}

VERB("watch", "Follow a running measurement", [](App app) {
  auto options = std::make_shared<WatchOptions>();
  app.add_flag("--once", options->once, "print the current state and exit");
  app.add_option("--every", options->every_s, "seconds between updates (default: 1)").within(0.1, 3600.0);
  app.add_flag("--http", options->http, "serve a live page to browsers of this machine, with running agents");
  app.add_option("--port", options->port, "port of the page (default: 7400; 0: any that is free)").within(0, 65535);
  app.add_option("--agents", options->agents, "file that running agents write for the page (default: agents.json)");
  options->common.add_store(app);
  app.add_flag("--json", options->common.json, "print one JSON object when the session ends, or at once with --once");
  return [options, app] {
    for (const char* only : {"--port", "--agents"}) {
      if (!options->http && app.is_given(only)) throw Error(Exit::usage, fmt::format("{} needs --http", only));
    }
    for (const char* other : {"--once", "--every", "--json"}) {
      if (options->http && app.is_given(other))
        throw Error(Exit::usage, fmt::format("{} can't be used with --http", other));
    }
    if (options->http) page::force_utf8_locale();
    return watch_verb(*options);
  };
});

}  // namespace
}  // namespace cli::watch_verb
