#include "harness/runs/kept_build_changes.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/store/anchor_history.h"
#include "harness/text/plural.h"

namespace harness {
namespace {

template <class Condition>
std::size_t count_benchmarks(const std::vector<Verdict>& verdicts, const Condition& holds) {
  std::set<std::string> names;
  for (const Verdict& verdict : verdicts) {
    if (holds(verdict)) names.insert(verdict.series.benchmark);
  }
  return names.size();
}

// Benchmarks with several threads can't share a core, so they're noisier than the others.
std::string unsure_text(const std::vector<Verdict>& verdicts) {
  const auto is_unsure = [](const Verdict& v) { return v.verdict == VerdictKind::unsure; };
  const std::size_t unsure = count_benchmarks(verdicts, is_unsure);
  if (unsure == 0) return "";
  const std::size_t threaded = count_benchmarks(verdicts, [&](const Verdict& v) {
    return is_unsure(v) && (v.pairing == Pairing::lockstep || v.pairing == Pairing::alternate);
  });
  double limit = 0;
  for (const Verdict& verdict : verdicts)
    limit = std::max(limit, is_unsure(verdict) ? verdict.hi.value_or(INFINITY) : 0);
  return fmt::format(
      "; {} {} unsure{}{}", unsure, unsure == 1 ? "is" : "are",
      threaded == 0 ? "" : fmt::format(" ({} with several threads)", threaded),
      std::isfinite(limit) ? fmt::format(", and at most {:.0f} % slower", std::ceil(100 * std::expm1(limit))) : "");
}

std::string summary_of(const Session& comparison, const std::vector<Verdict>& verdicts, const nlohmann::json& details) {
  const auto count = [&](VerdictKind kind) {
    return count_benchmarks(verdicts, [&](const Verdict& v) { return v.verdict == kind; });
  };
  const auto verb = [](std::size_t number) { return number == 1 ? "is" : "are"; };
  const std::size_t slower = count(VerdictKind::slower), faster = count(VerdictKind::faster),
                    failed = count(VerdictKind::failed),
                    measured = count_benchmarks(verdicts, [](const Verdict&v) { return v.pairs > 0; });
  const std::size_t unchanged = count_benchmarks(verdicts, [](const Verdict&) { return true; }) -
                                count_benchmarks(verdicts, [](const Verdict& v) { return !runs_unchanged_code(v); });
  const Build& base = *comparison.base;
  const std::string before = base.commit.empty() ? "in the last run" : "at " + short_commit(base.commit, base.dirty);
  if (comparison.conclusion.self_check == SelfCheck::failed)
    return fmt::format("The machine was too disturbed to tell whether a benchmark is slower than {}", before);
  std::string text = slower > 0
                         ? fmt::format("{} {} slower than {}", number_of(slower, "benchmark"), verb(slower), before)
                         : fmt::format("None is slower by {:g} % than {}: {} {} measured, {} run unchanged code",
                                       100 * details.value("tolerance", 0.05), before, measured,
                                       measured == 1 ? "was" : "were", unchanged);
  if (faster > 0) text += fmt::format("; {} {} faster", faster, verb(faster));
  if (failed > 0) text += fmt::format("; {} failed", failed);
  return text + unsure_text(verdicts);
}

}  // namespace

std::optional<KeptBuildChanges> kept_build_changes(const Session& run, Store& store) {
  for (const Session& session : store.sessions()) {
    if (session.parent != run.id || session.state != SessionState::done || !session.base) continue;
    const auto details = nlohmann::json::parse(session.details, nullptr, false);
    if (!details.contains("history") || details["history"] != text_of(HistoryRole::kept_build)) continue;
    std::vector<Verdict> verdicts = store.verdicts(session.id);
    std::string summary = summary_of(session, verdicts, details);
    std::erase_if(verdicts, [](const Verdict& v) {
      return !v.change || (v.verdict != VerdictKind::slower && v.verdict != VerdictKind::faster);
    });
    std::ranges::sort(verdicts, {}, [](const Verdict& v) { return std::pair(*v.change < 0, -std::abs(*v.change)); });
    return KeptBuildChanges{std::move(summary), std::move(verdicts)};
  }
  return std::nullopt;
}

}  // namespace harness
