#include "harness/text/cause_finding.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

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
      return because(
          "WebAssembly is only profiled under Node, and with its function names, which swarmperf couldn't add; with "
          "Emscripten, link with --profiling-funcs");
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

std::vector<SharedCause> shared_causes(const std::vector<Cause>& causes) {
  const auto key_of = [](const Cause& cause) {
    return cause.function.empty() && cause.suspects.empty()
               ? cause_text(cause)
               : cause.function + '\n' + location_text(cause) + '\n' + suspects_text(cause);
  };
  std::vector<SharedCause> all;
  for (const Cause& cause : causes) {
    const auto same = std::ranges::find(all, key_of(cause), [&](const SharedCause& one) { return key_of(one.cause); });
    if (same == all.end()) {
      all.push_back({cause});
    } else {
      ++same->others;
    }
  }
  for (SharedCause& each : all) {
    each.names_platform = std::ranges::any_of(all, [&](const SharedCause& other) {
      return other.cause.benchmark == each.cause.benchmark && other.cause.lane != each.cause.lane;
    });
  }
  return all;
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
  const NoCause missing = cause.missing;
  const std::string_view code = missing == NoCause::none      ? named_cause_code
                                : missing <= NoCause::unclear ? no_single_place_code
                                                              : no_profile_code;
  return {std::string(code), cause.benchmark, cause_text(cause), Urgency::note,
          facts.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)};
}

bool is_cause_finding(const Finding& finding) {
  return finding.code == named_cause_code || finding.code == no_single_place_code || finding.code == no_profile_code;
}

bool is_no_profile_finding(const Finding& finding) { return finding.code == no_profile_code; }

}  // namespace harness
