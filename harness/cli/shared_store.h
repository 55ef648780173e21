// Synchronises a team's database server with a local copy in swarmperf's cache folder, which is the file that commands
// use. New results are fetched before a command reads, and the command's measurements are uploaded when it ends.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "harness/store/shared/transfer.h"
#include "harness/store/store.h"

namespace cli {

struct Common;

// Returns the configured store: a file, or the address of a server. store_path() turns either into a file.
std::string store_name(const Common& common);

// Opens the store for this project's measurements. Throws Error(usage) if a server has another project's results.
std::unique_ptr<harness::Store> open_store_for_writing(const Common& common);
std::string writable_store_path(const Common& common);
// Like store_path(), but for commands that write. If the server is unreachable, this may start with an empty copy.
std::string store_path_allowing_empty(const Common& common);

// Adds the runs of the team's branch (runs/history_branch.h) to the database. A server, a read-only file and
// one that --db names stay as they are. Returns whether it has read the branch.
bool add_team_history(const Common& common);

// Makes Ctrl-C interrupt transfers to and from a server.
void make_transfers_interruptible();

// Returns the path of the local copy, which is updated once per command. If the server is unreachable, this warns and
// keeps the copy, but rethrows the error if the copy is empty and `allow_empty` is false, or if the server refuses an
// address that has never worked here. Throws Error(usage) for an invalid address.
std::string local_copy_path(const std::string& address, bool allow_empty = false);
// Updates the copy again, for long-running commands.
void refresh_copy(const std::string& address);

// Uploads the pending results from the local copy of the server at `address`. Throws Error(store) on failure.
harness::TransferResult send_results_to(const std::string& address);
// Warns about results that the server refused. If `address` is given, the warning also explains what to do with the
// results that remain in the local copy.
void warn_about_refusals(const harness::TransferResult& moved, const std::string& address = "");
// Uploads the pending results of all copies that this command used. If that fails, the results stay in the copy, and a
// warning explains how to send them.
void send_results();

}  // namespace cli
