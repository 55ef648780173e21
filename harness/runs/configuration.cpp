#include "harness/runs/configuration.h"

#include <cstdlib>
#include <nlohmann/json.hpp>
#include <set>
#include <vector>

#include "harness/runs/configuration_name.h"
#include "harness/runs/session_origin.h"
#include "harness/runs/used_variables.h"
#include "harness/support/secrets.h"

namespace harness {
namespace {

using nlohmann::json;

constexpr const char* key = "configuration";
constexpr std::string_view name_start = " [";

std::string text_of(const json& details) { return details.dump(-1, ' ', false, json::error_handler_t::replace); }

// Returns whether the details name a configuration, even an empty one.
bool read_request(const std::string& text, RunPurpose& request) {
  json details = json::parse(text, nullptr, false);
  if (!details.is_object()) return false;
  const bool is_named = details.contains(key) && details[key].is_string();
  if (is_named) request.configuration = details[key];
  details.erase(key);
  details.erase(root_commit_key);
  if (details.size() != 3 + details.count("head_files") || !details.contains("filter") || !details.contains("lanes") ||
      !details.contains("metrics"))
    return is_named;
  request.backfill = text_of(details);
  request.is_whole_suite =
      details["filter"].empty() && details["lanes"].empty() && details["metrics"].dump().find("\"time\"") != text.npos;
  return is_named;
}

// Earlier versions stored whole values. A user may have chosen such a name, too, so it only changes once its hashed
// form is in use.
void continue_unhashed_names(std::map<std::int64_t, RunPurpose>& requests, const std::string& wanted) {
  std::set<std::string> in_use = {wanted};
  for (const auto& [session, request] : requests) in_use.insert(request.configuration);
  std::map<std::string, std::string> successors;
  for (const std::string& name : in_use) {
    const std::string hashed = with_known_options_only(name);
    successors[name] = name != wanted && in_use.contains(hashed) ? hashed : name;
  }
  for (auto& [session, request] : requests) request.configuration = successors.at(request.configuration);
}

}  // namespace

std::string named_configuration() {
  const char* const name = std::getenv("SWARMPERF_CONFIGURATION");
  return name == nullptr ? "" : without_secret_settings(masked_name(name));
}

std::string with_configuration(const std::string& details, const std::string& name) {
  json parsed = json::parse(details, nullptr, false);
  if (!parsed.is_object()) return details;
  parsed[key] = name;
  return text_of(parsed);
}

RunPurpose run_purpose_of(const std::string& details) {
  RunPurpose request;
  read_request(details, request);
  return request;
}

std::map<std::int64_t, RunPurpose> run_purposes_of(std::span<const Session> sessions, const std::string& first,
                                                   const std::string& folder) {
  std::map<std::int64_t, RunPurpose> requests;
  std::vector<RunPurpose*> unnamed;
  std::map<std::string, std::string> current_names;
  const Session* oldest_named = nullptr;
  for (const Session& session : sessions) {
    if (session.kind != SessionKind::run && session.kind != SessionKind::import) continue;
    RunPurpose& request = requests[session.id];
    const bool is_named = read_request(session.details, request);
    if (request.backfill.empty()) continue;
    const auto [name, is_new] = current_names.try_emplace(request.configuration);
    if (is_new) name->second = without_unused_variables(without_secret_settings(request.configuration), folder);
    request.configuration = name->second;
    if (!is_named) unnamed.push_back(&request);
    if (is_named && (oldest_named == nullptr || session.started_ns < oldest_named->started_ns)) oldest_named = &session;
  }
  continue_unhashed_names(requests, first);
  const std::string inherited = oldest_named == nullptr ? first : requests.at(oldest_named->id).configuration;
  for (RunPurpose* request : unnamed) request->configuration = inherited;
  return requests;
}

std::string lane_with_configuration(const std::string& lane, const std::string& name) {
  return name.empty() ? lane : lane + std::string(name_start) + name + "]";
}

std::string plain_lane(const std::string& lane) { return lane.substr(0, lane.find(name_start)); }

std::string configuration_in(const std::string& lane) {
  const std::size_t start = lane.find(name_start), begin = start + name_start.size();
  return start == std::string::npos || !lane.ends_with(']') ? "" : lane.substr(begin, lane.size() - begin - 1);
}

}  // namespace harness
