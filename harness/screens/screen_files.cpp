#include "harness/screens/screen_files.h"

#include <fmt/format.h>

#include <filesystem>
#include <nlohmann/json.hpp>

#include "harness/compare/conclusion.h"
#include "harness/formats/format.h"
#include "harness/git/pull_request.h"
#include "harness/process/machine/machine.h"
#include "harness/screens/verdict_screen.h"
#include "harness/text/annotations.h"
#include "harness/text/file_writer.h"
#include "harness/text/headline.h"
#include "harness/text/json.h"

namespace screens {
namespace {

using namespace harness;

using Write = void (*)(const std::filesystem::path&, const std::string&);

void write_for_option(const char* option, const std::string& path, const std::string& text, Write write = write_file) {
  if (path.empty()) return;
  try {
    write(path, text);
  } catch (const Error& error) {
    throw Error(error.exit, fmt::format("{}: {}", option, error.what()));
  }
}

// Viewers for test reports and code scanning can only show results, so a gate without a verdict appears as a failed
// benchmark.
Verdict failed_gate(const std::string& why) {
  Verdict gate;
  gate.series.benchmark = "gate";
  gate.series.lane = "swarmperf";
  gate.verdict = VerdictKind::failed;
  gate.note = {Reason::failed, why};
  gate.source = "bench.toml:1";  // code scanning hides results without a location
  return gate;
}

// Returns the failures that aren't verdicts against base: slowdowns since the last release, and blocking findings.
std::vector<Verdict> other_gate_failures(const ComparisonResult& result) {
  std::vector<Verdict> failures;
  for (const ComparisonResult& since : result.since_release) {
    for (Verdict v : since.verdicts) {
      if (v.verdict != VerdictKind::slower) continue;
      v.series.lane += " since " + since.base.label;
      failures.push_back(std::move(v));
    }
  }
  std::string why;
  for (const Finding& f : result.findings) {
    if (f.urgency != Urgency::withholds) continue;
    why += fmt::format("{}{} {}: {}", why.empty() ? "" : "\n", f.code, f.subject, f.text);
  }
  if (!why.empty()) failures.push_back(failed_gate(why));
  return failures;
}

// A comment stays while the next push is measured, so it has to say which commit it's about.
std::string with_commit(const std::string& comment) {
  const std::optional<PullRequest> request = pull_request_at("HEAD");
  return request ? fmt::format("{}\nCommit {}.\n", comment, short_commit(request->head)) : comment;
}

std::string error_json(Exit exit, const std::string& headline, const std::string& why) {
  nlohmann::json out = json_head(this_machine());
  out.update({{"exit", int(exit)}, {"result", text_of(result_of(exit))}, {"headline", headline}, {"error", why}});
  return json_text(out);
}

}  // namespace

void ScreenFiles::prepare() const {
  ScreenFiles files = *this;
  for (std::string* path : {&files.markdown, &files.annotations, &files.junit, &files.sarif, &files.summary}) {
    if (is_stream(*path)) path->clear();  // a stream can't be rewritten, so it only gets the final result
  }
  // If this gate is killed, the files of an earlier one must not be mistaken for its result.
  const std::string why = "the gate did not finish; the log of this step says why";
  write_for_option("--markdown", files.markdown,
                   with_commit(markdown_error(headline(Result::none, {}), why, comment_limit_bytes)));
  write_for_option("--ci", json, "");
  write_for_option("--annotations", files.annotations, "");
  files.put_verdicts({failed_gate(why)});
  write_for_option("--summary", files.summary, "", append_to_file);
}

void ScreenFiles::put_verdicts(std::vector<Verdict> verdicts) const {
  Record record;
  record.verdicts = std::move(verdicts);
  if (!junit.empty()) write_for_option("--junit", junit, export_format("junit").write({record}));
  if (!sarif.empty()) write_for_option("--sarif", sarif, export_format("sarif").write({record}));
}

void ScreenFiles::write(const ComparisonResult& result) const {
  const GatePage page = as_page(result);
  if (!json.empty()) write_for_option("--ci", json, as_json(result));
  write_for_option("--markdown", markdown, harness::markdown(page, comment_limit_bytes));
  write_for_option("--annotations", annotations, harness::annotations(page));
  std::vector<Verdict> verdicts = page.verdicts;
  for (Verdict& v : other_gate_failures(result)) verdicts.push_back(std::move(v));
  put_verdicts(std::move(verdicts));
  write_for_option("--summary", summary, harness::markdown(page, summary_limit_bytes), append_to_file);
}

void ScreenFiles::write(const Error& error) const {
  const std::string title = fmt::format("{} (exit {})", conclusion_of(error).headline, int(error.exit));
  write_for_option("--markdown", markdown, with_commit(markdown_error(title, error.what(), comment_limit_bytes)));
  if (!json.empty())
    write_for_option("--ci", json, error_json(error.exit, conclusion_of(error).headline, error.what()));
  write_for_option("--annotations", annotations, annotation_error(title, error.what()));
  put_verdicts({failed_gate(error.what())});
  write_for_option("--summary", summary, markdown_error(title, error.what(), comment_limit_bytes), append_to_file);
}

}  // namespace screens
