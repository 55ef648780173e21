#include "harness/runs/session_details.h"

#include <nlohmann/json.hpp>

namespace harness {

SessionDetails parse_session_details(const Session& session) {
  const nlohmann::json stored = nlohmann::json::parse(session.details, nullptr, false);
  const auto member = [](const nlohmann::json& object, const char* key) {
    return object.is_object() ? object.value(key, nlohmann::json()) : nlohmann::json();
  };
  const auto text = [&](const nlohmann::json& object, const char* key) -> std::optional<std::string> {
    const nlohmann::json value = member(object, key);
    if (!value.is_string()) return std::nullopt;
    return value.get<std::string>();
  };

  SessionDetails details;
  if (const nlohmann::json tolerance = member(stored, "tolerance"); tolerance.is_number())
    details.tolerance = tolerance.get<double>();
  details.is_strict = member(stored, "strict") == true;
  details.shard = text(stored, "shard");
  details.as_committed = text(stored, "as_committed");
  details.release = text(stored, "release");
  if (const nlohmann::json edited = member(stored, "edited"); edited.is_array()) {
    for (const nlohmann::json& name : edited) {
      if (name.is_string()) details.edited_functions.push_back(name.get<std::string>());
    }
  }

  const auto fail_on = [&](const nlohmann::json& object) -> std::optional<FailOn> {
    const nlohmann::json words = member(object, "fail_on");
    if (!words.is_array()) return std::nullopt;
    FailOn verdicts;
    for (const nlohmann::json& word : words) {
      const auto verdict = word.is_string() ? Word<Shown>::find(word.get<std::string>()) : std::nullopt;
      if (verdict) verdicts.push_back(*verdict);
    }
    return verdicts;
  };
  details.blocking.fail_on = fail_on(stored);
  details.blocking.allows_accept = member(stored, "accept_trailers") == true;
  for (const nlohmann::json& one : member(stored, "overrides")) {
    details.blocking.overrides.push_back({.benchmarks = text(one, "benchmarks").value_or(""),
                                          .lane = text(one, "lane").value_or(""),
                                          .fail_on = fail_on(one),
                                          .metric = text(one, "metric").value_or("")});
  }
  for (const nlohmann::json& one : member(stored, "accepted")) {
    const auto word = [&](const char* key) { return text(one, key).value_or(""); };
    const auto number = [&](const char* key) { return member(one, key).is_number() ? one[key].get<double>() : 0; };
    details.blocking.accepted_slowdowns.push_back({word("benchmark"),
                                                   word("platform"),
                                                   word("metric"),
                                                   {number("fraction"), number("amount"), word("unit")},
                                                   "",
                                                   word("base"),
                                                   "",
                                                   member(one, "exact") == true});
  }

  const nlohmann::json judged = member(stored, "judged"), commit = member(judged, "commit");
  details.branch = text(judged, "branch").value_or("");
  if (const nlohmann::json count = member(judged, "commits"); count.is_number_unsigned())
    details.commits = count.get<std::size_t>();
  details.commit_subject = text(commit, "subject").value_or("");
  details.commit_author = text(commit, "author").value_or("");
  return details;
}

std::string with_blocking_details(const std::string& details, const Policy& policy) {
  const auto texts = [](const FailOn& verdicts) { return std::vector<std::string>(verdicts.begin(), verdicts.end()); };
  nlohmann::json all = nlohmann::json::parse(details);
  if (policy.fail_on) all["fail_on"] = texts(*policy.fail_on);
  if (policy.allows_accept) all["accept_trailers"] = true;
  for (const Override& one : policy.overrides) {
    if (!one.fail_on) continue;
    all["overrides"].push_back(
        {{"benchmarks", one.benchmarks}, {"lane", one.lane}, {"metric", one.metric}, {"fail_on", texts(*one.fail_on)}});
  }
  for (const AcceptedSlowdown& one : policy.accepted_slowdowns) {
    all["accepted"].push_back({{"benchmark", one.benchmark},
                               {"platform", one.platform},
                               {"metric", one.metric},
                               {"fraction", one.limit.fraction},
                               {"amount", one.limit.amount},
                               {"unit", one.limit.unit},
                               {"base", one.base},
                               {"exact", one.is_exact}});
  }
  return all.dump();
}

}  // namespace harness
