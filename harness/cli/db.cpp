// db: merge joins the databases of several jobs, prune thins old launches, check says what is wrong with a file; copy
// and push take results to and from servers.
#include <fmt/format.h>

#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>

#include "harness/cli/shared_store.h"
#include "harness/cli/verb.h"
#include "harness/config/config.h"
#include "harness/store/liveness.h"
#include "harness/store/maintenance.h"
#include "harness/store/shared/address.h"
#include "harness/store/shared/transfer.h"
#include "harness/store/shared/verify_copy.h"
#include "harness/support/temporary.h"
#include "harness/text/json.h"
#include "harness/text/plural.h"
#include "harness/text/text.h"

namespace cli::db_verb {
namespace {

using namespace harness;

struct Options {
  Common common;
  std::vector<std::string> from;
  std::string older_than;
  std::int64_t keep = 20, left_out = 0;
  bool dry = false;
};

// "90d", and what other durations take.
double age_s(const std::string& text) {
  constexpr double day_s = 86400;
  if (!text.empty() && text.back() == 'd') {
    const double days = parse_seconds(text.substr(0, text.size() - 1) + "s", "--older-than");
    return days * day_s;
  }
  return parse_seconds(text, "--older-than");
}

Exit merge_all(const Options& options) {
  const std::string into = store_path_allowing_empty(options.common);
  const std::string name = shown_address(store_name(options.common));
  nlohmann::json out = nlohmann::json::array();
  bool conflict = false;
  for (const std::string& from : options.from) {
    const Merged m = merge(into, from);
    out.push_back({{"from", from},
                   {"sessions", m.sessions},
                   {"launches", m.launches},
                   {"known", m.known},
                   {"conflicts", m.conflicts}});
    conflict = conflict || !m.conflicts.empty();
    if (options.common.json) continue;
    fmt::print("{}: copied {} with {} to {}{}\n", from, number_of(m.sessions, "session"),
               number_of(m.launches, "process"), name,
               m.known > 0 ? fmt::format("; {} were already there", m.known) : "");
    for (const std::string& uuid : m.conflicts)
      fmt::print("{}   {} has more of session {} than {}, which kept its own; see swarmperf explain H613\n", "H613",
                 from, uuid.substr(0, 8), name);
  }
  if (options.common.json) fmt::print("{}", json_text({{"schema", 1}, {"results", out}}));
  return conflict ? Exit::incomparable : Exit::ok;
}

Exit prune_old(const Options& options) {
  const double seconds = age_s(options.older_than);
  const Pruned p = prune(store_path(options.common), now_ns() - std::int64_t(seconds * 1e9), options.keep, options.dry);
  if (options.common.json) {
    fmt::print("{}", json_text({{"schema", 1},
                                {"sessions", p.sessions},
                                {"launches", p.launches},
                                {"dry_run", options.dry},
                                {"bytes_before", p.bytes_before},
                                {"bytes_after", p.bytes_after}}));
  } else {
    fmt::print("{} with {} {}reduced to one median per process; {}{}\n", number_of(p.sessions, "session"),
               number_of(p.launches, "process"), options.dry ? "would be " : "", with_unit(double(p.bytes_before), "B"),
               options.dry ? "" : " -> " + with_unit(double(p.bytes_after), "B"));
  }
  return Exit::ok;
}

Exit check_file(const Options& options) {
  const std::vector<Defect> defects = check(store_path(options.common));
  bool damaged = false;
  nlohmann::json out = nlohmann::json::array();
  for (const Defect& d : defects) {
    damaged = damaged || d.is_damage;
    out.push_back({{"code", d.code}, {"text", d.text}});
    if (!options.common.json) fmt::print("{}   {}\n", d.code, d.text);
  }
  if (options.common.json) fmt::print("{}", json_text({{"schema", 1}, {"findings", out}}));
  if (defects.empty() && !options.common.json) fmt::print("{}: no problem found\n", store_path(options.common));
  return damaged ? Exit::store : Exit::ok;
}

struct Copied {
  std::string from, to;
  bool json = false;
};

TransferResult copy(const std::string& from, const std::string& to) {
  make_transfers_interruptible();
  for (const std::string& db : {from, to}) reject_mistyped_address(db);
  if (!is_shared(from) && !std::filesystem::exists(from))
    throw Error(Exit::store, fmt::format("database {}: not found", from));
  if (is_shared(from) && is_shared(to)) {
    const TemporaryFolder between;
    download(from, between.path + "/results.db", FileRole::other);
    return upload(to, between.path + "/results.db", FileRole::other);
  }
  if (is_shared(from)) return download(from, to, FileRole::other);
  if (is_shared(to)) return upload(to, from, FileRole::other);
  const Merged merged = merge(to, from);
  return {merged.sessions, merged.launches};
}

// Fails if the copy differs.
Exit copy_database(const Copied& options) {
  const TransferResult moved = copy(options.from, options.to);
  warn_about_refusals(moved);
  const std::vector<std::string> differing = differences(options.from, options.to);
  const std::string from = shown_address(options.from), to = shown_address(options.to);
  if (options.json) {
    fmt::print("{}", json_text({{"schema", 1},
                                {"from", from},
                                {"to", to},
                                {"sessions", moved.sessions},
                                {"launches", moved.launches},
                                {"differences", differing}}));
  } else {
    fmt::print("copied {} with {} from {} to {}\n", number_of(moved.sessions, "session"),
               number_of(moved.launches, "process run"), from, to);
    for (const std::string& difference : differing) fmt::print("differs: {}\n", difference);
    if (differing.empty()) fmt::print("checked: the counts and sums of all sessions are the same in both\n");
  }
  return differing.empty() ? Exit::ok : Exit::incomparable;
}

// A session that is left out stays on this machine; 0: none.
Exit push_results(const Common& common, std::int64_t left_out) {
  const std::string address = store_name(common);
  if (!is_shared(address)) {
    throw Error(
        Exit::usage,
        fmt::format("{} is a file; to send it to a server: swarmperf db copy {} postgresql://USER@HOST/DATABASE",
                    address, address));
  }
  make_transfers_interruptible();
  if (left_out != 0) leave_out(local_copy_path(address, true), left_out);
  const TransferResult moved = send_results_to(address);
  if (common.json) {
    nlohmann::json refused = nlohmann::json::array();
    for (const TransferResult::Refusal& one : moved.refused) refused.push_back({{"what", one.what}, {"why", one.why}});
    fmt::print(
        "{}",
        json_text({{"schema", 1}, {"sessions", moved.sessions}, {"launches", moved.launches}, {"refused", refused}}));
  } else if (moved.sessions == 0 && moved.refused.empty()) {
    fmt::print("nothing to send: {} has all results of this machine\n", shown_address(address));
  } else {
    fmt::print("sent {} with {} to {}\n", number_of(moved.sessions, "session"),
               number_of(moved.launches, "process run"), shown_address(address));
  }
  return moved.refused.empty() ? Exit::ok : Exit::store;
}

VERB("db", "Check, merge, copy or shrink databases", [](App app) {
  auto options = std::make_shared<Options>();
  const App merge_app = app.add_part("merge", "copy missing sessions from other databases");
  merge_app.add_option("from", options->from, "database files to read; they are not changed").required();
  const App prune_app = app.add_part("prune", "make the database smaller: keep only medians of old runs");
  prune_app.add_option("--older-than", options->older_than, "shrink runs that are older than this, such as 90d")
      .required();
  prune_app.add_option("--keep", options->keep, "always keep this many of the newest runs in full (default: 20)")
      .within(0, 1000000);
  prune_app.add_flag("--dry-run", options->dry, "only show what would be removed");
  const App check_app = app.add_part("check", "read the whole database and report problems; exit 7 if it is damaged");
  const App push_app = app.add_part("push", "send results to the server that are only on this machine, after an error");
  push_app.add_option("--leave-out", options->left_out,
                      "number of a session that the server refuses, to keep it on this machine for good");
  const App copy_app = app.add_part("copy", "copy all results to another database, and check the copy");
  auto copied = std::make_shared<Copied>();
  copy_app.add_option("from", copied->from, "file or postgresql:// address to read").required();
  copy_app.add_option("to", copied->to, "file or address to write; what it has already stays").required();
  copy_app.add_flag("--json", copied->json, "print one JSON object");
  for (const App& sub : {merge_app, prune_app, check_app, push_app}) {
    options->common.add_store(sub);
    sub.add_flag("--json", options->common.json, "print one JSON object");
  }
  return [options, copied, merge_app, prune_app, push_app, copy_app] {
    return merge_app.is_given()   ? merge_all(*options)
           : copy_app.is_given()  ? copy_database(*copied)
           : push_app.is_given()  ? push_results(options->common, options->left_out)
           : prune_app.is_given() ? prune_old(*options)
                                  : check_file(*options);
  };
});

}  // namespace
}  // namespace cli::db_verb
