// Our own JSON: sessions with every launch, value, verdict and finding, exactly; what is written reads back as the
// same.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <istream>
#include <limits>
#include <regex>
#include <set>
#include <tuple>

#include "harness/formats/format.h"
#include "harness/formats/json_records.h"
#include "harness/store/field_json.h"

namespace harness::own_json_format {
namespace {

constexpr int schema = 1;

// --- writing ---

json with_samples(const Launch& l) {
  json out = fields_to_json(l);
  out["impl"] = l.impl;
  out["lane"] = l.lane;
  out["samples"] = json::array();
  for (const Sample& sample : l.samples) {
    out["samples"].push_back({{"series", fields_to_json(sample.series)},
                              {"iterations", sample.iterations},
                              {"values", fields_to_json(sample.values)}});
  }
  return out;
}

json with_series(const Verdict& v) {
  json out = fields_to_json(v);
  out["series"] = fields_to_json(v.series);
  out["accepted"] = fields_to_json(v.accepted);
  out["acknowledged"] = v.accepted.text();
  return out;
}

std::string line_of(const json& value) { return value.dump(-1, ' ', false, json::error_handler_t::replace); }

// A line for the session and one for each launch.
std::string lines_of(const Record& r) {
  const Session& s = r.session;
  json session = fields_to_json(s);
  session["parent"] = r.parent_uuid.empty() ? json(nullptr) : json(r.parent_uuid);
  session["machine"] = fields_to_json(s.machine);
  session["base"] = fields_to_json(s.base);
  session["head"] = fields_to_json(s.head);
  session["conclusion"] = fields_to_json(s.conclusion);
  session["outcome"] = r.outcome;
  session["verdicts"] = session["findings"] = json::array();
  for (const Verdict& verdict : r.verdicts) session["verdicts"].push_back(with_series(verdict));
  for (const Finding& finding : r.findings) session["findings"].push_back(fields_to_json(finding));
  std::string text = line_of(session);
  text.pop_back();
  text += ", \"launches\": [";
  for (std::size_t i = 0; i < r.launches.size(); ++i)
    text += (i == 0 ? "\n" : ",\n") + line_of(with_samples(r.launches[i]));
  return text + "]}";
}

const Pieces& pieces() {
  static const Pieces all = {fmt::format("{{\"schema\": {}, \"tool\": {}, \"sessions\": [\n", schema,
                                         line_of(json{{"name", "swarmperf"}, {"version", SWARMPERF_VERSION}})),
                             ",\n", "\n]}\n", [](const Record& record) { return lines_of(record); }};
  return all;
}

// --- reading ---

// Keys that files of earlier versions lack.
constexpr std::array<std::string_view, 18> later_keys = {
    "allocations",   "aside",   "base_failure", "base_values", "cause",       "changed_functions",
    "differences",   "edited",  "facts",        "fresh_pairs", "head_values", "lacks_pairs",
    "other_metrics", "printed", "remarks",      "unmeasured",  "urgency",     "withholds"};

// One JSON object whose members are wanted by type; what is missing or of another type is told with where it is.
class Members {
 public:
  Members(const json& object, std::string where) : object_(object), where_(std::move(where)) {
    if (!object.is_object()) throw BadFormat(where_ + "expected a JSON object");
  }

  const json& raw(const char* key) const { return member(object_, key, where_); }
  const std::string& where() const { return where_; }

  // All fields of a struct.
  void get(HasFields auto& into) const {
    fields(into, [&](FieldName name, auto& member) {
      const bool is_later = std::find(later_keys.begin(), later_keys.end(), name.key) != later_keys.end();
      if (!is_later || object_.contains(name.key)) get(name.key, member);
    });
  }
  template <class T>
  void get(const char* key, T& into) const {
    if constexpr (IsJsonColumn<T>) {
      constexpr bool is_list = std::ranges::range<T>;
      const json& value = raw(key);
      if (is_list ? !value.is_array() : !value.is_object() && !value.is_null())
        wants(key, is_list ? "an array" : "an object or null");
      fields_from_json(value, into);
    } else {
      read(raw(key), key, into);
    }
  }
  void get(const char* key, Note& into) const {
    std::string text;
    get(key, text);
    into = {Reason::unknown, text};
  }
  template <class T>
  requires(!HasFields<T>) void get(const char* key, std::optional<T>& into) const {
    into.reset();
    if (raw(key).is_null()) return;
    T value{};
    read(raw(key), key, value);
    into = std::move(value);
  }
  template <class E>
  void get(const char* key, Word<E>& into) const {
    std::string text;
    get(key, text);
    const std::optional<E> word = Word<E>::find(text);
    if (!word) {
      throw BadFormat(fmt::format("{}\"{}\" is '{}'; expected '{}'", where_, key, text.substr(0, 40),
                                  fmt::join(words_of(E{}), "', '")));
    }
    into = *word;
  }

 private:
  [[noreturn]] void wants(const char* key, const char* what) const {
    throw BadFormat(fmt::format("{}\"{}\" must be {}", where_, key, what));
  }
  void read(const json& value, const char* key, std::string& into) const {
    if (!value.is_string()) wants(key, "a string");
    into = value.get<std::string>();
  }
  void read(const json& value, const char* key, bool& into) const {
    if (!value.is_boolean()) wants(key, "true or false");
    into = value.get<bool>();
  }
  void read(const json& value, const char* key, std::int64_t& into) const {
    if (!value.is_number_integer() ||
        (value.is_number_unsigned() &&
         value.get<std::uint64_t>() > std::uint64_t(std::numeric_limits<std::int64_t>::max())))
      wants(key, "a whole number");
    into = value.get<std::int64_t>();
  }
  void read(const json& value, const char* key, int& into) const {
    std::int64_t wide = 0;
    read(value, key, wide);
    if (wide < std::numeric_limits<int>::min() || wide > std::numeric_limits<int>::max())
      wants(key, "a small whole number");
    into = int(wide);
  }
  void read(const json& value, const char* key, double& into) const {
    if (value.is_number()) {
      into = value.get<double>();
    } else if (value == "Infinity" || value == "-Infinity") {
      into = (value == "Infinity" ? 1 : -1) * std::numeric_limits<double>::infinity();
    } else if (value == "NaN") {
      into = std::numeric_limits<double>::quiet_NaN();
    } else {
      wants(key, "a number");
    }
  }
  void read(const json& value, const char* key, std::vector<double>& into) const {
    if (!value.is_array()) wants(key, "an array");
    for (const json& one : value) {
      into.emplace_back();
      read(one, key, into.back());
    }
  }
  void read(const json& value, const char* key, std::vector<std::string>& into) const {
    if (!value.is_array()) wants(key, "an array");
    for (const json& one : value) {
      into.emplace_back();
      read(one, key, into.back());
    }
  }

  const json& object_;
  std::string where_;
};

template <HasFields Struct>
Struct read(const json& from, const std::string& where) {
  Struct out;
  Members(from, where).get(out);
  return out;
}

Launch launch_of(const json& from, const std::string& where) {
  const Members m(from, where);
  Launch l;
  m.get(l), m.get("impl", l.impl), m.get("lane", l.lane);
  // In files of earlier versions the failure begins with the word.
  if (!from.contains("aside"))
    l.aside = Word<Aside>::find(l.failure.substr(0, l.failure.find(": "))).value_or(Aside::none);
  const json& samples = m.raw("samples");
  if (!samples.is_array()) throw BadFormat(where + "\"samples\" must be an array");
  for (const json& one : samples) {
    const Members sample(one, where + "sample: ");
    Sample s;
    s.series = read<Series>(sample.raw("series"), where + "series: ");
    sample.get("iterations", s.iterations);
    sample.get("values", s.values);
    if (s.values.empty()) throw BadFormat(where + "a sample has no values");
    l.samples.push_back(std::move(s));
  }
  return l;
}

// Earlier versions had a sentence for it: "by ann until 2026-06-15, up to +12 %: bounds checks", or began the note so.
Acceptance earlier_acceptance(const std::string& acknowledged, const std::string& note) {
  static const std::regex form(
      R"((?:accepted |acknowledged )?by ([\s\S]+?) until (\d{4}-\d\d-\d\d), up to \+([0-9.]{1,20}) %: ([\s\S]*))");
  std::smatch found;
  const std::string& said = acknowledged.empty() ? note.substr(0, 1000) : acknowledged.substr(0, 1000);
  if (!std::regex_match(said, found, form)) return {};
  const std::string reason = found[4];
  return {found[1], found[2], std::atof(found[3].str().c_str()) / 100,
          reason.substr(0, reason.find("; confirmed by "))};
}

Verdict verdict_of(const json& from, const std::string& where) {
  const Members m(from, where);
  Verdict v;
  v.series = read<Series>(m.raw("series"), where + "series: ");
  m.get(v);
  if (std::isnan(v.tolerance)) throw BadFormat(where + "\"tolerance\" must be a number");
  std::string acknowledged;
  m.get("acknowledged", acknowledged);
  if (from.contains("accepted")) {
    v.accepted = read<Acceptance>(from["accepted"], where + "accepted: ");
    if (std::isnan(v.accepted.limit)) throw BadFormat(where + "accepted: \"limit\" must be a number");
  } else if (v.verdict == VerdictKind::slower) {
    v.accepted = earlier_acceptance(acknowledged, v.note.text());
  }
  return v;
}

// What a store tells series by; a series has one sample in a launch, and one verdict in a session.
class Once {
 public:
  explicit Once(const std::string& machine_class) : machine_class_(machine_class) {}
  void add(const Series& s, const std::string& where) {
    const std::string& on = s.machine_class.empty() ? machine_class_ : s.machine_class;
    if (!seen_.insert({s.benchmark, s.version, s.metric, s.impl, s.lane, s.clock, s.mode, on}).second)
      throw BadFormat(where + "the same series appears twice");
  }

 private:
  using Key = std::tuple<std::string, std::int64_t, std::string, std::string, std::string, std::string, std::string,
                         std::string>;
  const std::string& machine_class_;
  std::set<Key> seen_;
};

Record record_of(const json& from, std::size_t number) {
  const std::string where = fmt::format("session {}: ", number);
  const Members m(from, where);
  Record r;
  Session& s = r.session;
  m.get(s);
  std::optional<std::string> parent;
  m.get("parent", parent);
  r.parent_uuid = parent.value_or("");
  s.machine = read<Machine>(m.raw("machine"), where + "machine: ");
  if (!m.raw("base").is_null()) s.base = read<Build>(m.raw("base"), where + "base: ");
  if (!m.raw("head").is_null()) s.head = read<Build>(m.raw("head"), where + "head: ");
  if (s.uuid.empty()) throw BadFormat(where + "\"uuid\" is empty");
  if (from.contains("conclusion")) s.conclusion = read<Conclusion>(from["conclusion"], where + "conclusion: ");
  r.outcome.clear();
  if (from.contains("outcome")) m.get("outcome", r.outcome);
  std::size_t count = 0;
  for (const json& one : m.raw("launches")) {
    const std::string place = fmt::format("{}launch {}: ", where, ++count);
    r.launches.push_back(launch_of(one, place));
    if (!(r.launches.back().side == Side::base ? s.base : s.head))
      throw BadFormat(place + "the session has no build for its side");
    Once once(s.machine.machine_class);
    for (const Sample& sample : r.launches.back().samples) once.add(sample.series, place);
  }
  count = 0;
  Once once(s.machine.machine_class);
  for (const json& one : m.raw("verdicts")) {
    const std::string place = fmt::format("{}verdict {}: ", where, ++count);
    r.verdicts.push_back(verdict_of(one, place));
    once.add(r.verdicts.back().series, place);
  }
  for (const json& one : m.raw("findings")) r.findings.push_back(read<Finding>(one, where + "finding: "));
  return r;
}

template <class Text>
std::vector<Record> read_sessions(Text& text) {
  std::vector<Record> records;
  const json rest = parse_records(
      text, "sessions", [&](std::size_t number, json& session) { records.push_back(record_of(session, number)); });
  if (member(rest, "schema", "") != schema)
    throw BadFormat(
        fmt::format("\"schema\" is not {}; a newer swarmperf wrote this file, so install that version", schema));
  return records;
}

IMPORT({"json", "what swarmperf export --format json writes",
        [](const Input& in) {
          return looks_like(in.text, '{', {"\"schema\"", "\"sessions\""});
        },
        [](const Input& in) { return read_sessions(in.text); }, [](std::istream& in) { return read_sessions(in); }});
EXPORT({"json", "sessions with all their data; importing it restores them",
        [](const std::vector<Record>& records) { return joined(pieces(), records); }, pieces()});

}  // namespace
}  // namespace harness::own_json_format
