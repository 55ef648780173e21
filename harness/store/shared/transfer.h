// Transfers sessions and derived results between a database file and a server. Both directions can be repeated, and
// interrupted at any point: a session is identified by its UUID, and each step is one transaction on each side.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace harness {

struct TransferResult {
  // An item that the server rejected, for example because of a constraint. It stays pending in the file, with
  // everything that belongs to it.
  struct Refusal {
    std::string what;          // such as "session #12"
    std::int64_t session = 0;  // 0 if the item isn't a session
    std::string why;
  };
  std::int64_t sessions = 0, launches = 0;
  std::vector<Refusal> refused = {};
};

// A local `copy` of a server records its upload state (upload_state.h). Any `other` file is compared in full each time.
enum class FileRole { copy, other };

// Downloads everything that the file lacks. Throws Error(store) if the server refuses, disconnects or has a different
// schema version; the file is then unchanged. A server without a store has nothing to download.
TransferResult download(const std::string& address, const std::string& file, FileRole role);

// Uploads everything that the server lacks. The first upload creates the tables. After an error, the rest stays
// pending.
TransferResult upload(const std::string& address, const std::string& file, FileRole role);

// Excludes a session, and everything that belongs to it, from all future uploads. Throws Error(usage) if the server
// already has it.
void leave_out(const std::string& file, std::int64_t session);

bool has_sessions(const std::string& file);

// Returns whether the local copy has ever been up to date with its server's results.
bool has_reached_server(const std::string& file);

}  // namespace harness
