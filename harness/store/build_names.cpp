#include "harness/store/build_names.h"

#include <nlohmann/json.hpp>

namespace harness {
namespace {

using nlohmann::json;

constexpr const char* names_key = "builds";

json names_of(const Build& build) {
  json names = {{"label", build.label}, {"commit", build.commit}, {"dirty", build.dirty}};
  if (build.commit_time_s) names["commit_time"] = *build.commit_time_s;
  const json details = json::parse(build.details, nullptr, false);
  if (details.is_object() && details.contains("branch")) names["branch"] = details["branch"];
  return names;
}

void apply_stored_names(Build& build, const json& names) {
  if (!names.is_object()) return;
  build.label = names.value("label", build.label);
  build.commit = names.value("commit", build.commit);
  build.dirty = names.value("dirty", build.dirty);
  if (names.contains("commit_time")) build.commit_time_s = names["commit_time"].get<std::int64_t>();
}

}  // namespace

std::string details_with_build_names(const Session& session) {
  if (!session.base || !session.head) return session.details;
  json details = json::parse(session.details, nullptr, false);
  if (!details.is_object()) return session.details;
  details[names_key] = {{"base", names_of(*session.base)}, {"head", names_of(*session.head)}};
  return details.dump(-1, ' ', false, json::error_handler_t::replace);
}

void restore_build_names(Session& session) try {
  if (!session.base || !session.head) return;
  const json details = json::parse(session.details, nullptr, false);
  if (!details.is_object() || !details.contains(names_key)) return;
  apply_stored_names(*session.base, details[names_key].at("base"));
  apply_stored_names(*session.head, details[names_key].at("head"));
} catch (const json::exception&) {
  // An imported file may hold arbitrary JSON under this key.
}

}  // namespace harness
