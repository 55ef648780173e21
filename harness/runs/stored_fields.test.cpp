// Tests that every way of writing to a store or reading from it preserves every column.
#include <gtest/gtest.h>

#include <fstream>

#include "harness/formats/format.h"
#include "harness/store/bulk.h"
#include "harness/store/connection.h"
#include "harness/store/field_json.h"
#include "harness/store/maintenance.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

// Sets each field to a value other than its default.
class FieldChanger {
 public:
  template <class Value>
  void operator()(FieldName name, Value& value) {
    const Value before = value;
    ++count_;
    change(value);
    EXPECT_FALSE(value == before) << name.column;
  }

 private:
  template <class Value>
  void change(Value& value) {
    if constexpr (HasFields<Value>) {
      fields(value, *this);
    } else {
      value = Value(count_);
    }
  }
  template <class Value>
  void change(std::vector<Value>& values) {
    values.clear();
    change(values.emplace_back());
  }
  void change(Note& note) { note = {Reason::unknown, "The remarks replace this."}; }
  void change(bool& value) { value = !value; }
  void change(std::string& text) { text = "text " + std::to_string(count_); }
  void change(std::vector<std::string>& names) { names = {"a", "b " + std::to_string(count_)}; }
  template <class E>
  void change(Word<E>& word) {
    const Word<E> last = E(words_of(E{}).size() - 1);
    word = word == last ? Word<E>(E{}) : last;
  }
  template <class Value>
  void change(std::optional<Value>& value) {
    change(value.emplace());
  }
  int count_ = 0;
};

Record record_without_defaults() {
  Record r;
  FieldChanger change;
  Session& s = r.session;
  fields(s, change), fields(s.conclusion, change), fields(s.machine, change);
  fields(s.base.emplace(), change), fields(s.head.emplace(), change);
  Launch& l = r.launches.emplace_back();
  fields(l, change);
  l.impl = "another", l.lane = "wasm";
  Sample& sample = l.samples.emplace_back();
  fields(sample.series, change);
  sample.iterations = 7, sample.values = {1.5, 2};
  Verdict& v = r.verdicts.emplace_back();
  fields(v, change), fields(v.accepted, change);
  const std::string printed = v.series.printed;
  v.series = sample.series;
  v.series.printed = printed;
  ComparisonOutcome outcome;
  fields(outcome, change);
  r.outcome = json_column(outcome);
  fields(r.findings.emplace_back(), change);
  return r;
}

std::string dump_fields(const auto& object) {
  std::string all;
  fields(object,
         [&](FieldName name, const auto& value) { all += name.column + (": " + fields_to_json(value).dump()) + "\n"; });
  return all;
}

std::string dump_fields(const Record& r) {
  const Session& s = r.session;
  const Launch& l = r.launches.at(0);
  const Sample& sample = l.samples.at(0);
  const Verdict& v = r.verdicts.at(0);
  return dump_fields(s) + dump_fields(s.conclusion) + dump_fields(s.machine) + dump_fields(s.base.value()) +
         dump_fields(s.head.value()) + dump_fields(l) + l.impl + l.lane + dump_fields(sample.series) +
         testing::PrintToString(sample.values) + std::to_string(sample.iterations) + dump_fields(v) +
         dump_fields(v.accepted) + dump_fields(v.series) + dump_fields(r.findings.at(0)) + r.outcome;
}

class StoredFields : public testing::Test {
 protected:
  static Record read(const std::string& path) {
    const auto store = open_sqlite(path, Access::read);
    const Session s = store->sessions().at(0);
    return {s,
            "",
            store->launches(s.id),
            store->verdicts(s.id),
            store->findings(s.id),
            json_column<ComparisonOutcome>(store->load(s))};
  }
  const TemporaryFolder folder_;
  const std::string path_ = folder_.path + "/x.db";
  const Record record_ = record_without_defaults();
};

TEST_F(StoredFields, CoverAllColumns) {
  Connection c(path_, Access::write);
  for (const auto& [table, listed] : std::vector<std::pair<std::string, std::string>>{
           {"machine", "id, " + columns<Machine>()},
           {"build", "id, subject, author, " + columns<Build>()},
           {"session",
            "id, parent, machine, base, head, outcome, " + columns<Session>() + ", " + columns<Conclusion>()},
           {"series", "id, " + columns<Series>()},
           {"launch", "id, session, arm, " + columns<Launch>()},
           {"verdict", "id, session, series, " + columns<Verdict>() + ", " + columns<Acceptance>()},
           {"finding", "id, session, " + columns<Finding>()}}) {
    SQLite::Statement& row = c.query("SELECT name FROM pragma_table_info(?)", table);
    while (row.executeStep()) {
      const std::string name = text(row.getColumn(0));
      EXPECT_NE((", " + listed + ",").find(", " + name + ","), std::string::npos) << table << "." << name;
    }
  }
}

TEST_F(StoredFields, SurviveRecordingASession) {
  const auto store = open_sqlite(path_, Access::write);
  const std::int64_t id = store->begin(record_.session);
  EXPECT_EQ(store->sessions().at(0).state, SessionState::running);
  EXPECT_FALSE(store->sessions().at(0).ended_ns);
  store->add(id, record_.launches);
  ComparisonResult result(record_.session);
  result.session.id = id;
  result.verdicts = record_.verdicts;
  result.findings = record_.findings;
  read_json_column<ComparisonOutcome>(record_.outcome, result);
  store->save(result);
  store->save(result);  // A resumed gate saves its result again.
  store->end(id, record_.session.state);
  Record loaded = read(path_);
  loaded.session.ended_ns = record_.session.ended_ns;
  EXPECT_EQ(dump_fields(loaded), dump_fields(record_));
}

TEST_F(StoredFields, SurviveImportMergeAndExport) {
  add_records(path_, {&record_, 1});
  EXPECT_EQ(dump_fields(read(path_)), dump_fields(record_));
  const std::string merged = folder_.path + "/merged.db", exported = folder_.path + "/x.json";
  merge(merged, path_);
  EXPECT_EQ(dump_fields(read(merged)), dump_fields(record_));
  std::ofstream(exported) << export_format("json").write({read(merged)});
  EXPECT_EQ(dump_fields(read_records(exported, "json").at(0)), dump_fields(record_));
}

}  // namespace
}  // namespace harness
