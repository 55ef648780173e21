#include "harness/runs/session_origin.h"

#include <fmt/format.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "harness/config/config.h"
#include "harness/git/git.h"
#include "harness/support/hash_text.h"

namespace harness {
namespace {

// A command with an explicit database also works in a folder that was deleted.
std::string project_folder_here() try { return find_project("."); } catch (const std::filesystem::filesystem_error&) {
  return "";
}

std::string& recorded_root_commit() {
  static std::string commit;
  return commit;
}

}  // namespace

std::string origin_digits() {
  constexpr std::size_t digits = 8;
  utsname system{};
  uname(&system);
  const char* const cache = std::getenv("SWARMPERF_CACHE");
  return hash_text(fmt::format("{}\n{}\n{}\n{}", system.nodename, getuid(), cache == nullptr ? "" : cache,
                               project_folder_here()))
      .substr(0, digits);
}

std::vector<Session> own_sessions(std::vector<Session> sessions) {
  const std::string origin = origin_digits();
  const auto is_own = [&](const Session& s) { return s.uuid.ends_with(origin); };
  if (std::ranges::any_of(sessions, is_own))
    std::erase_if(sessions, [&](const Session& s) { return !is_own(s) && s.kind != SessionKind::import; });
  return sessions;
}

void record_root_commit(const std::string& folder) {
  const ShellResult root = git("rev-list --first-parent --max-parents=0 HEAD --", folder, not_fetching);
  recorded_root_commit() = root.exit == 0 && is_hash(root.output) ? root.output : "";
}

std::string with_root_commit(const std::string& details) {
  if (recorded_root_commit().empty()) return details;
  nlohmann::json parsed = nlohmann::json::parse(details, nullptr, false);
  if (!parsed.is_object()) return details;
  parsed[root_commit_key] = recorded_root_commit();
  return parsed.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string root_commit_of(const Session& session) {
  if (session.details.find(root_commit_key) == std::string::npos) return "";  // Parsing all sessions would be slow.
  const nlohmann::json details = nlohmann::json::parse(session.details, nullptr, false);
  const bool has_one = details.contains(root_commit_key) && details[root_commit_key].is_string();
  return has_one ? details[root_commit_key].get<std::string>() : "";
}

}  // namespace harness
