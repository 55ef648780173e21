#include "harness/bisect/search_record.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "harness/stats/contrast.h"
#include "harness/text/headline.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"

namespace harness {
namespace {

using SearchOutcome = SearchRecord::Outcome;

constexpr const char* search_outcome_words[] = {"found", "not confirmed", "narrowed", "nothing to find", "unfinished"};

SearchOutcome search_outcome_of(const Bisected& result, bool is_finished) {
  const VerdictKind ends = result.ends.verdict->verdict;
  if (!result.ends.why.empty() || (ends != VerdictKind::slower && ends != VerdictKind::faster))
    return SearchOutcome::nothing_to_find;
  if (!is_finished) return SearchOutcome::unfinished;
  if (result.exit == Exit::ok) return SearchOutcome::found;
  return result.first == result.last ? SearchOutcome::not_confirmed : SearchOutcome::narrowed;
}

nlohmann::json tried_commit_json(const LineCommit& commit, const BisectStep& step, const Verdict& ends) {
  nlohmann::json tried = {{"commit", commit.id},
                          {"subject", commit.subject},
                          {"author", commit.author},
                          {"word", step.why.empty() && step.verdict ? step_word(*step.verdict, ends) : step.why}};
  if (step.verdict && step.verdict->change && std::isfinite(*step.verdict->change))
    tried["change"] = *step.verdict->change;
  return tried;
}

TriedCommit tried_commit_from(const nlohmann::json& stored) {
  TriedCommit tried{stored.value("commit", ""), stored.value("subject", ""), stored.value("author", ""),
                    stored.value("word", "")};
  if (stored.contains("change")) tried.change = stored["change"].get<double>();
  return tried;
}

}  // namespace

std::string step_word(const Verdict& step, const Verdict& ends) {
  const double tolerance = stats::tolerance_on_scale(ends.tolerance, ends.series.kind, ends.base_median.value_or(0));
  const bool exceeds_tolerance = step.tolerance > ends.tolerance && std::abs(step.change.value_or(0)) > tolerance;
  return step.verdict == VerdictKind::same && exceeds_tolerance ? "under half" : step.verdict.text();
}

Finding search_finding(const Bisected& result, bool is_finished) {
  const Verdict& ends = *result.ends.verdict;
  std::vector<BisectStep> steps = result.steps;
  steps.push_back(result.ends);
  std::ranges::stable_sort(steps, {}, &BisectStep::position);
  nlohmann::json tried = nlohmann::json::array();
  for (const BisectStep& step : steps) tried.push_back(tried_commit_json(result.line[step.position], step, ends));
  const nlohmann::json facts = {
      {"outcome", search_outcome_words[std::size_t(search_outcome_of(result, is_finished))]},
      {"commits", result.line.size()},
      {"tried", tried},
      {"before", result.line[result.first].parent},
      {"suspects", result.last - result.first + 1},
      {"last_suspect", tried_commit_json(result.line[result.last], result.against_parent.value_or(result.ends), ends)}};
  Finding finding{search_record_code,
                  ends.series.benchmark,
                  "",
                  {},
                  facts.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)};
  finding.text = search_headline(search_record_in({&finding, 1}).value_or(SearchRecord()), ends);
  return finding;
}

std::optional<SearchRecord> search_record_in(std::span<const Finding> findings) try {
  const auto finding = std::ranges::find(findings, search_record_code, &Finding::code);
  if (finding == findings.end()) return std::nullopt;
  const nlohmann::json facts = nlohmann::json::parse(finding->facts);
  const auto* const word = std::ranges::find(search_outcome_words, facts.at("outcome").get<std::string>());
  if (word == std::end(search_outcome_words)) return std::nullopt;
  SearchRecord search{SearchOutcome(word - search_outcome_words), facts.at("commits").get<std::size_t>()};
  for (const nlohmann::json& tried : facts.at("tried")) search.tried.push_back(tried_commit_from(tried));
  search.before = facts.at("before").get<std::string>();
  search.suspects = facts.at("suspects").get<std::size_t>();
  search.last_suspect = tried_commit_from(facts.at("last_suspect"));
  return search;
} catch (const nlohmann::json::exception&) {
  return std::nullopt;  // An imported file may hold anything here.
}

std::string search_headline(const SearchRecord& search, const Verdict& ends) {
  const TriedCommit& suspect = search.last_suspect;
  const std::string commit = fmt::format("{} \"{}\"", short_commit(suspect.commit), visible(suspect.subject));
  const std::string name = visible(ends.series.benchmark);
  Verdict shown = ends;
  if (search.outcome == SearchOutcome::found && suspect.change) shown.change = suspect.change;
  // A commit that reaches its time limit is stored as failed.
  const std::string change =
      ends.verdict == VerdictKind::failed ? name + " reaches its time limit" : summary({&shown, 1});
  switch (search.outcome) {
    case SearchOutcome::found:
      return fmt::format("{} since {}", change, commit);
    case SearchOutcome::not_confirmed:
      return fmt::format("{}; {} is the most likely commit, but wasn't confirmed", change, commit);
    case SearchOutcome::narrowed:
      return fmt::format("{} since one of {}, {}..{}", change, number_of(search.suspects, "commit"),
                         short_commit(search.before), short_commit(suspect.commit));
    case SearchOutcome::unfinished:
      return change + "; the search for the commit did not finish";
    default:
      return fmt::format("Nothing to search for: {} is {} after {}", name, visible(suspect.word),
                         number_of(search.commits, "commit"));
  }
}

}  // namespace harness
