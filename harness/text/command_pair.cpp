#include "harness/text/command_pair.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "harness/text/cause_finding.h"
#include "harness/text/printable_text.h"
#include "harness/text/utf8.h"

namespace harness {
namespace {

std::string command_in_headline(const std::string& command, char quote) {
  constexpr std::size_t max_columns = 60;
  const std::string whole = visible_name(command);
  const std::string_view shown = first_columns(whole, max_columns);
  return fmt::format("{0}{1}{2}{0}", quote, shown, shown.size() < whole.size() ? "..." : "");
}

}  // namespace

std::string command_pair_name(const std::string& base, const std::string& head) { return base + " -> " + head; }

std::optional<std::string> command_pair_headline(std::span<const Verdict> verdicts, const Session& session,
                                                 char quote) {
  // A project's bench.toml may add a row for memory, which only belongs in the headline if it has changed, too.
  const auto needs_mention = [](const Verdict& v) {
    return shown_as(v) != Shown::same && shown_as(v) != Shown::unsure;
  };
  if (std::ranges::count_if(verdicts, needs_mention) != 1) return std::nullopt;
  if (session.kind == SessionKind::gate || !session.base || !session.head) return std::nullopt;
  const std::string &base = session.base->label, &head = session.head->label;
  const Verdict& v = *std::ranges::find_if(verdicts, needs_mention);
  const bool is_slower = shown_as(v) == Shown::slower;
  const bool is_time = v.series.kind == MetricKind::time && v.series.better == Better::less;
  if (v.series.benchmark != command_pair_name(base, head) || !is_time || !v.change || !std::isfinite(*v.change) ||
      (!is_slower && shown_as(v) != Shown::faster))
    return std::nullopt;
  const double factor = std::exp(std::abs(*v.change));
  const int decimals = factor < 1.995 ? 2 : factor < 9.95 ? 1 : 0;
  return fmt::format("{} {} {:.{}f} times as {} as {}", command_in_headline(head, quote), is_slower ? "takes" : "is",
                     factor, decimals, is_slower ? "long" : "fast", command_in_headline(base, quote));
}

bool is_about_installed_program(const Finding& finding, const Session& session) {
  if (!is_no_profile_finding(finding) || !session.base || !session.head) return false;
  const std::string& command = session.head->label;
  const bool is_on_path = command.substr(0, command.find(' ')).find('/') == std::string::npos;
  return finding.subject == command_pair_name(session.base->label, command) && is_on_path;
}

}  // namespace harness
