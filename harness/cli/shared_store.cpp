#include "harness/cli/shared_store.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <map>
#include <set>

#include "harness/builds/builder.h"
#include "harness/cli/verb.h"
#include "harness/config/config.h"
#include "harness/git/commits.h"
#include "harness/process/starting/hidden_variables.h"
#include "harness/process/starting/interrupt.h"
#include "harness/runs/history_branch.h"
#include "harness/runs/session_origin.h"
#include "harness/store/readable_file.h"
#include "harness/store/shared/address.h"
#include "harness/store/shared/server.h"
#include "harness/store/shared/transfer.h"
#include "harness/support/error.h"
#include "harness/text/command_line.h"
#include "harness/text/printable_text.h"

namespace cli {
namespace {

using namespace harness;

struct LocalCopy {
  std::string path;
  std::string last_warning;  // kept so that the same warning isn't printed twice
};
std::map<std::string, LocalCopy>& local_copies() {
  static std::map<std::string, LocalCopy> by_address;
  return by_address;
}

void warn(const std::string& text) {
  std::fputs(fmt::format("swarmperf: warning: {}\n", visible_lines(text)).c_str(), stderr);
}

// A message may end with SQL, which has its own semicolon.
std::string continued(const std::string& message) { return message + (message.ends_with(';') ? "\n" : "; "); }

void update_local_copy(const std::string& address, bool allow_empty) {
  LocalCopy& copy = local_copies().at(address);
  try {
    download(address, copy.path, FileRole::copy);
    copy.last_warning.clear();
  } catch (const Error& error) {
    if (error.exit != Exit::store && dynamic_cast<const DataRejected*>(&error) == nullptr) throw;
    // An unreadable history must not be mistaken for an empty one.
    const bool has_copy = std::filesystem::exists(copy.path);
    if (!allow_empty && (!has_copy || !has_sessions(copy.path))) throw;
    // An address that has never worked is a mistake, and no later command could deliver the results.
    if (dynamic_cast<const AccessDenied*>(&error) != nullptr && (!has_copy || !has_reached_server(copy.path))) {
      copy.last_warning = error.what();
      throw;
    }
    if (copy.last_warning == error.what()) return;
    copy.last_warning = error.what();
    warn(fmt::format("{}{}", continued(error.what()),
                     has_copy ? "going on with the copy on this machine, which may lack new results"
                              : "going on without the team's results"));
  }
}

// Returns a sample of the commits that a database names, spread over its whole history. A head may never be pushed.
std::vector<std::string> sample_commits(Store& store) {
  constexpr std::size_t sample_size = 100;
  std::vector<std::string> all, sample;
  std::set<std::string> seen;
  for (const Session& s : store.sessions()) {
    for (const std::string& commit : {root_commit_of(s), s.base ? s.base->commit : "", s.head ? s.head->commit : ""}) {
      if (!commit.empty() && seen.insert(commit).second) all.push_back(commit);
    }
  }
  for (std::size_t i = 0; i < std::min(sample_size, all.size()); ++i)
    sample.push_back(all[i * all.size() / std::min(sample_size, all.size())]);
  return sample;
}

}  // namespace

std::string writable_store_path(const Common& common) {
  std::string path = store_path_allowing_empty(common);
  const std::string name = store_name(common);
  if (!is_shared(name)) return path;
  const std::string project = find_project(".");
  if (!project.empty()) record_root_commit(project);
  if (!std::filesystem::exists(path) || knows_any(project, sample_commits(*open_sqlite(path, Access::read))))
    return path;
  throw Error(Exit::usage,
              fmt::format("database {} has the results of another project: none of their commits is in this "
                          "repository. Give this project a database of its own",
                          shown_address(name)),
              Setting::store);
}

std::unique_ptr<Store> open_store_for_writing(const Common& common) {
  return open_sqlite(writable_store_path(common), Access::write);
}

bool add_team_history(const Common& common) {
  const std::string name = store_name(common);
  if (is_shared(name) || !common.db.empty() || is_read_only(name)) return false;
  return merge_history_branch(name,
                              [](const std::string& line) { std::fputs((visible(line) + "\n").c_str(), stderr); });
}

void make_transfers_interruptible() { Server::each_step = throw_if_interrupted; }

std::string local_copy_path(const std::string& address, bool allow_empty) {
  make_transfers_interruptible();
  if (const auto existing = local_copies().find(address); existing != local_copies().end())
    return existing->second.path;
  check_address(address);
  // Programs that are built and measured see neither the server's address nor its password.
  hidden_variables().insert(
      {"PGPASSWORD", "PGPASSFILE", "PGSERVICE", "PGSERVICEFILE", "PGSYSCONFDIR", "PGSSLCERT", "PGSSLKEY"});
  const std::string folder = cache_folder() + "/databases";
  std::error_code error_code;
  std::filesystem::create_directories(folder, error_code);
  if (error_code) {
    throw Error(Exit::store,
                fmt::format("cannot keep a copy of the server's results in {}: {}; free some space, or set "
                            "SWARMPERF_CACHE to another folder",
                            folder, error_code.message()));
  }
  std::string path = folder + "/" + file_name_of(address);
  local_copies()[address].path = path;
  update_local_copy(address, allow_empty);
  return path;
}

void refresh_copy(const std::string& address) { update_local_copy(address, true); }

TransferResult send_results_to(const std::string& address) {
  const std::string path = local_copy_path(address);
  local_copies().erase(address);
  TransferResult transfer = upload(address, path, FileRole::copy);
  warn_about_refusals(transfer, address);
  return transfer;
}

void warn_about_refusals(const TransferResult& transfer, const std::string& address) {
  for (const TransferResult::Refusal& refusal : transfer.refused) {
    std::string text = fmt::format("the server refuses {}: {}. All others were sent", refusal.what, refusal.why);
    if (!address.empty()) text += "; this one stays on this machine, and every command tries again";
    if (!address.empty() && refusal.session != 0) {
      text += ". To leave it out for good: " +
              command_line({"swarmperf", "db", "push", "--leave-out", std::to_string(refusal.session), "--db",
                            shown_address(address)});
    }
    warn(text);
  }
}

void send_results() {
  Server::each_step = [] {};  // send results even after Ctrl-C; a second Ctrl-C aborts the upload
  for (const auto& [address, copy] : local_copies()) {
    if (!std::filesystem::exists(copy.path)) continue;
    std::fflush(stdout);  // print the verdict before any warning about the upload
    try {
      warn_about_refusals(upload(address, copy.path, FileRole::copy), address);
    } catch (const std::exception& error) {
      warn(fmt::format("{}the results are kept on this machine, and the next command sends them. To do it at once: {}",
                       copy.last_warning == error.what() ? "" : continued(error.what()),
                       command_line({"swarmperf", "db", "push", "--db", shown_address(address)})));
    }
  }
}

}  // namespace cli
