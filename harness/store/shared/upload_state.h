// Tracks which rows of a file were uploaded to the server. The state is kept in two tables of the same file, so that it
// can't get separated from the data. Other commands don't see those tables.
#pragma once

#include <array>
#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/store/connection.h"

namespace harness {

inline constexpr std::array kinds_sent = {"session", "regression", "trend_look", "scorecard"};

class UploadState {
 public:
  // Unless `is_persistent` is set, the state starts empty and isn't saved. Use that mode for a file that isn't the
  // local copy of a server.
  UploadState(Connection& file, bool is_persistent);

  struct Item {
    std::int64_t id = 0;
    std::string stamp;  // changes whenever the item changes
  };
  // Returns the items that are missing or out of date on the server. `kind` is one of `kinds_sent`. Items of a running
  // measurement are left out, and so are derived results whose sessions haven't been uploaded yet.
  std::vector<Item> waiting(const std::string& kind);
  // Records that the items were uploaded.
  void mark(const std::string& kind, std::span<const Item> sent);
  // Returns the sessions that the user has excluded from uploads.
  std::set<std::int64_t> left_out();

  // Returns the latest revision of the server's store that the file has. If the store is a different one, or was reset
  // to an earlier state, everything that isn't excluded becomes pending again.
  std::int64_t revision(const std::string& store, std::int64_t revision_now);
  // Records that the file has everything up to this revision.
  void reach(const std::string& store, std::int64_t revision);

 private:
  Connection& file_;
};

}  // namespace harness
