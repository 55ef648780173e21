#include "harness/text/cause_finding.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "harness/text/rate.h"

namespace harness {
namespace {

constexpr std::string_view named_cause_code = "N070", no_single_place_code = "N071", no_profile_code = "N072";

std::string no_cause_text(const Cause& cause) {
  const auto because = [](const std::string& reason) { return "no cause is named, because " + reason; };
  switch (cause.missing) {
    case NoCause::spread_out:
      return "the extra time is spread out: no function of the project has half of it";
    case NoCause::waiting:
      return "the samples miss most of the extra time, so it's spent waiting, or in code that the profiler can't see";
    case NoCause::unclear:
      return "the samples don't show one place that has the extra time";
    case NoCause::no_debug_information:
      return because(cause.detail + " has no debug information; build it with -g1 or -g");
    case NoCause::stripped:
      return because(cause.detail + " is stripped; keep its symbols and debug information");
    case NoCause::no_permission:
      return because("there's no permission to sample: " + cause.detail);
    case NoCause::no_time:
      return because("there was no time to profile both versions");
    case NoCause::no_samples:
      return because("no sample fell into the project's own code" + (cause.detail.empty() ? "" : ": " + cause.detail));
    case NoCause::webassembly:
      return because("WebAssembly is only profiled under Node, and if the module keeps its function names");
    default:
      return because("the profile failed: " + cause.detail);
  }
}

}  // namespace

std::string location_text(const Cause& cause) {
  return cause.line == 0 ? cause.file : fmt::format("{}:{}", cause.file, cause.line);
}

std::string location_text(const Suspect& suspect) {
  return fmt::format("{}:{}{}", suspect.file, suspect.line, suspect.is_removed ? " (removed)" : "");
}

std::string suspects_text(const Cause& cause) {
  std::string text;
  for (const Suspect& suspect : cause.suspects) text += (text.empty() ? "" : ", ") + location_text(suspect);
  return text.empty() ? "" : (cause.suspects.size() == 1 ? "suspect: " : "suspects: ") + text;
}

std::string likeliest_line(const Cause& cause) {
  if (cause.line > 0) return location_text(cause);
  return cause.suspects.empty() ? "" : fmt::format("{}:{}", cause.suspects[0].file, cause.suspects[0].line);
}

std::string share_text(const Cause& cause) {
  // A short profile gives 66 % one time and 100 % the next, so a number would promise too much.
  return cause.share > 0.5 ? "most of the extra time is in" : "much of the extra time is in";
}

std::string commit_text(const Cause& cause) {
  if (!cause.commit) return "";
  const CauseCommit& commit = *cause.commit;
  const std::string position = commit.count > 1 ? fmt::format(" (commit {} of {})", commit.position, commit.count) : "";
  return fmt::format("{}came with {} \"{}\"{}",
                     commit.is_bisected || commit.count == 1 || cause.line == 0 ? "" : "the line ",
                     short_commit(commit.id), commit.subject, position);
}

std::string cause_text(const Cause& cause) {
  const std::string place = cause.missing == NoCause::none
                                ? fmt::format("{} {}, {}", share_text(cause), cause.function, location_text(cause))
                                : no_cause_text(cause);
  return place + (cause.suspects.empty() ? "" : "; " + suspects_text(cause)) +
         (cause.commit ? "; " + commit_text(cause) : "");
}

nlohmann::json json_of(const Cause& cause) {
  using nlohmann::json;
  const auto text_or_null = [](const std::string& text) { return text.empty() ? json(nullptr) : json(text); };
  json commit = nullptr;
  if (cause.commit) {
    commit = {{"id", cause.commit->id},
              {"subject", cause.commit->subject},
              {"position", cause.commit->position},
              {"commits", cause.commit->count},
              {"bisected", cause.commit->is_bisected}};
  }
  json suspects = json::array();
  for (const auto& [file, line, text, is_removed] : cause.suspects)
    suspects.push_back({{"file", file}, {"line", line}, {"text", text}, {"removed", is_removed}});
  return {{"function", text_or_null(cause.function)},
          {"share", cause.function.empty() ? json(nullptr) : json(cause.share)},
          {"file", text_or_null(cause.file)},
          {"line", cause.line == 0 ? json(nullptr) : json(cause.line)},
          {"text", text_or_null(cause.line_text)},
          {"suspects", suspects},
          {"commit", commit},
          {"reason", text_or_null(cause.missing.text())},
          {"detail", text_or_null(cause.detail)}};
}

Finding finding_of(const Cause& cause) {
  nlohmann::json facts = json_of(cause);
  facts["lane"] = cause.lane;
  if (cause.line > 0)
    facts["source"] = nlohmann::json::array({cause.lines_before, cause.indented_line, cause.lines_after});
  for (const auto& [functions, base, head] : cause.stacks) facts["stacks"].push_back({functions, base, head});
  const NoCause missing = cause.missing;
  const std::string_view code = missing == NoCause::none      ? named_cause_code
                                : missing <= NoCause::unclear ? no_single_place_code
                                                              : no_profile_code;
  return {std::string(code), cause.benchmark, cause_text(cause), Urgency::note,
          facts.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)};
}

std::optional<Cause> cause_in(const Finding& finding) {
  if (finding.code != named_cause_code && finding.code != no_single_place_code && finding.code != no_profile_code)
    return std::nullopt;
  try {
    const nlohmann::json facts = nlohmann::json::parse(finding.facts);
    const auto fact = [&]<class Value>(const char* name, const Value& otherwise) {
      return facts.at(name).is_null() ? otherwise : facts.at(name).get<Value>();
    };
    const std::string none;
    Cause cause{.benchmark = finding.subject,
                .lane = fact("lane", none),
                .missing = Word<NoCause>::find(fact("reason", none)).value_or(NoCause::failed),
                .detail = fact("detail", none),
                .function = fact("function", none),
                .file = fact("file", none),
                .share = fact("share", 0.0),
                .line = fact("line", 0),
                .line_text = fact("text", none)};
    if (const nlohmann::json& commit = facts.at("commit"); !commit.is_null()) {
      cause.commit = {commit.at("id").get<std::string>(), commit.at("subject").get<std::string>(),
                      commit.at("position").get<std::size_t>(), commit.at("commits").get<std::size_t>(),
                      commit.at("bisected").get<bool>()};
    }
    for (const nlohmann::json& suspect : facts.value("suspects", nlohmann::json::array())) {
      cause.suspects.push_back({suspect.at("file").get<std::string>(), suspect.at("line").get<int>(),
                                suspect.at("text").get<std::string>(), suspect.at("removed").get<bool>()});
    }
    if (facts.contains("source")) {
      facts["source"].at(0).get_to(cause.lines_before);
      facts["source"].at(1).get_to(cause.indented_line);
      facts["source"].at(2).get_to(cause.lines_after);
    }
    for (const nlohmann::json& stack : facts.value("stacks", nlohmann::json::array())) {
      cause.stacks.push_back(
          {stack.at(0).get<std::vector<std::string>>(), stack.at(1).get<double>(), stack.at(2).get<double>()});
    }
    return cause;
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;  // An imported file may contain anything.
  }
}

std::optional<Cause> cause_for(const Verdict& verdict, std::span<const Finding> findings) {
  const Series& series = verdict.series;
  const bool is_speed = series.kind == MetricKind::time || is_rate(series.unit);
  if (verdict.verdict != VerdictKind::slower || !is_speed || !series.primary || series.impl != own_impl)
    return std::nullopt;
  for (const Finding& finding : findings) {
    if (finding.subject != series.benchmark) continue;
    if (std::optional<Cause> cause = cause_in(finding); cause && cause->lane == series.lane) return cause;
  }
  return std::nullopt;
}

}  // namespace harness
