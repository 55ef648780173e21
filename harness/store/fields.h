// Maps each member of the stored structs to its column. The store uses these lists to write, read and merge rows, and
// so does our own JSON format. A new column needs a member in model.h, a line here, and a file in store/schema/.
#pragma once

#include <concepts>
#include <string>
#include <type_traits>
#include <vector>

#include "harness/model/comparison_result.h"

namespace harness {

// The name of a column and of the matching JSON key. For most members, the two are the same.
struct FieldName {
  constexpr FieldName(const char* name) : column(name), key(name) {}
  constexpr FieldName(const char* in_table, const char* in_json) : column(in_table), key(in_json) {}
  const char *column, *key;
};

// Matches `Struct` whether it's const or not, so that one list serves both reading and writing.
template <class T, class Struct>
concept Is = std::same_as<std::remove_const_t<T>, Struct>;

// fields(struct, field) calls field(name, member) for each member that has a column in the struct's own table. Foreign
// keys and the contents of the rows that they refer to aren't included.

void fields(Is<Machine> auto& m, auto&& field) {
  field("fingerprint", m.fingerprint);
  field("class", m.machine_class);
  field("details", m.details);
}

void fields(Is<Build> auto& b, auto&& field) {
  field("key", b.key);
  field("label", b.label);
  field({"commit_id", "commit"}, b.commit);
  field({"commit_time", "commit_time_s"}, b.commit_time_s);
  field("dirty", b.dirty);
  field("details", b.details);
}

void fields(Is<Session> auto& s, auto&& field) {
  field("uuid", s.uuid);
  field("kind", s.kind);
  field("state", s.state);
  field("started_ns", s.started_ns);
  field("ended_ns", s.ended_ns);
  field("process", s.process);
  field("process_started", s.process_started);
  field("seed", s.seed);
  field("tool", s.tool);
  field("details", s.details);
}

void fields(Is<Conclusion> auto& c, auto&& field) {  // stored in the table `session`
  field("result", c.result);
  field("exit", c.exit);
  field("self_check", c.self_check);
  field("headline", c.headline);
  field("grounds", c.grounds);
}

void fields(Is<Series> auto& s, auto&& field) {
  field("benchmark", s.benchmark);
  field("version", s.version);
  field("metric", s.metric);
  field("unit", s.unit);
  field("better", s.better);
  field("kind", s.kind);
  field("exact", s.exact);
  field({"is_primary", "primary"}, s.primary);
  field("judged", s.judged);
  field("impl", s.impl);
  field("lane", s.lane);
  field("clock", s.clock);
  field("mode", s.mode);
  field("machine_class", s.machine_class);
}

void fields(Is<Launch> auto& l, auto&& field) {
  field("round", l.round);
  field("side", l.side);
  field("slot", l.slot);
  field("mode", l.mode);
  field("pairing", l.pairing);
  field("seed", l.seed);
  field("layout_seed", l.layout_seed);
  field("started_ns", l.started_ns);
  field("elapsed_ns", l.elapsed_ns);
  field("core", l.core);
  field("overlap", l.overlap);
  field("steal", l.steal);
  field("user_ns", l.user_ns);
  field("system_ns", l.system_ns);
  field("peak_rss_bytes", l.peak_rss_bytes);
  field("switches", l.switches);
  field("exit", l.exit);
  field("failure", l.failure);
  field("benchmarks", l.benchmarks);
  field("aside", l.aside);
}

void fields(Is<Verdict> auto& v, auto&& field) {
  field("verdict", v.verdict);
  field("severity", v.severity);
  field("pairs", v.pairs);
  field("base_median", v.base_median);
  field("head_median", v.head_median);
  field("change", v.change);
  field("lo", v.lo);
  field("hi", v.hi);
  field("error", v.error);
  field("p", v.p);
  field("tolerance", v.tolerance);
  field("detectable", v.detectable);
  field("confirmed", v.confirmed);
  field("note", v.note);
  field("pairing", v.pairing);
  field("spread", v.spread);
  field("layout_spread", v.layout_spread);
  field("unmeasured", v.unmeasured);
  field("fresh_pairs", v.fresh_pairs);
  field("changed_functions", v.changed_functions);
  field("remarks", v.note.remarks);  // Schema 9 begins here.
  field("base_values", v.values.base);
  field("head_values", v.values.head);
  field("differences", v.values.differences);
  field("other_metrics", v.other_metrics);
  field("cause", v.cause);
  field("allocations", v.allocations);
  field("source", v.source);
  field("printed", v.series.printed);
  field("base_failure", v.base_failure);
  field({"is_edited", "edited"}, v.is_edited);
  field("lacks_pairs", v.lacks_pairs);
  field("withholds", v.withholds);
}

void fields(Is<Acceptance> auto& a, auto&& field) {  // stored in the table `verdict`
  field({"accepted_by", "owner"}, a.owner);
  field({"accepted_until", "until"}, a.until);
  field({"accepted_limit", "limit"}, a.limit);
  field({"accepted_reason", "reason"}, a.reason);
}

void fields(Is<Finding> auto& f, auto&& field) {
  field("code", f.code);
  field("subject", f.subject);
  field("text", f.text);
  field("urgency", f.urgency);
  field("facts", f.facts);
}

// The following structs are stored as JSON, in one column each (json_columns.h).

void fields(Is<Remark> auto& r, auto&& field) {
  field("reason", r.reason);
  field("text", r.text);
  field("detail", r.detail);
}

void fields(Is<OtherMetric> auto& m, auto&& field) {
  field("series", m.series);
  field("base", m.base);
  field("head", m.head);
}

void fields(Is<AllocationChange> auto& a, auto&& field) {
  field("base_calls", a.base_calls);
  field("head_calls", a.head_calls);
  field("base_bytes", a.base_bytes);
  field("head_bytes", a.head_bytes);
  field("function", a.function);
}

void fields(Is<CauseCommit> auto& c, auto&& field) {
  field("id", c.id);
  field("subject", c.subject);
  field("position", c.position);
  field("commits", c.count);
  field("bisected", c.is_bisected);
}

void fields(Is<Suspect> auto& s, auto&& field) {
  field("file", s.file);
  field("line", s.line);
  field("text", s.text);
  field("removed", s.is_removed);
}

void fields(Is<StackTimes> auto& s, auto&& field) {
  field("functions", s.functions);
  field("base", s.base);
  field("head", s.head);
}

void fields(Is<Cause> auto& c, auto&& field) {
  field("benchmark", c.benchmark);
  field("lane", c.lane);
  field("reason", c.missing);
  field("detail", c.detail);
  field("function", c.function);
  field("file", c.file);
  field("share", c.share);
  field("line", c.line);
  field("text", c.line_text);
  field("commit", c.commit);
  field("suspects", c.suspects);
  field("lines_before", c.lines_before);
  field("indented_line", c.indented_line);
  field("lines_after", c.lines_after);
  field("stacks", c.stacks);
}

void fields(Is<ChangedFile> auto& f, auto&& field) {
  field("path", f.path);
  field("coverage", f.coverage);
  field("benchmarks", f.benchmarks);
}

void fields(Is<ComparisonOutcome> auto& o, auto&& field) {
  field("exits", o.exits);
  field("reported", o.reported);
  field("needs_fail_on", o.needs_fail_on);
  field("doubts", o.doubts);
  field("coverage_notes", o.coverage_notes);
  field("changed_files", o.changed_files);
  field("steps", o.steps);
  field("release_session", o.release_session);
  field("profiled_cause", o.profiled_cause);
}

// The members of a verdict that have such a column. It's NULL if they're empty.
template <class T>
concept IsJsonColumn = Is<T, std::vector<Remark>> || Is<T, std::vector<OtherMetric>> || Is<T, std::optional<Cause>> ||
    Is<T, std::optional<AllocationChange>>;

struct AnyField {
  void operator()(FieldName, auto&) const {}
};
template <class T>
concept HasFields = requires(T& value) {
  fields(value, AnyField{});
};

// Returns the comma-separated column names, each with `prefix`: "l." for a table alias, or ":" for parameters.
template <HasFields Struct>
std::string columns(const std::string& prefix = "") {
  std::string all;
  const Struct any{};
  fields(any, [&](FieldName name, const auto&) { all += (all.empty() ? "" : ", ") + prefix + name.column; });
  return all;
}

}  // namespace harness
