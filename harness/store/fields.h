// Maps each member of the stored structs to its column. The store uses these lists to write, read and merge rows, and
// so does our own JSON format. A new column needs a member in model.h, a line here, and a file in store/schema/.
#pragma once

#include <concepts>
#include <string>
#include <type_traits>

#include "harness/model/model.h"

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
