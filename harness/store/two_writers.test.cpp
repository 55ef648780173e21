// Whoever writes waits for another writer that is at it, whatever it reads first.
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <limits>
#include <thread>

#include "harness/store/bulk.h"
#include "harness/store/connection.h"
#include "harness/store/maintenance.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

Record record(const std::string& uuid) {
  Record r;
  r.session.uuid = uuid;
  r.session.kind = "run";
  r.session.state = "done";
  r.session.machine = {"f", "class", "{}"};
  r.session.head = Build{"k", "main", "abc", 7, false, "{}"};
  r.launches.emplace_back();
  r.launches[0].samples = {{Series{}, 1, {1.0}}};
  return r;
}

struct Case {
  const char* name;
  std::function<void(Store& store, const std::string& path)> write;
};
const Case cases[] = {
    {"Begin", [](Store& store, const std::string&) { store.begin(record("u2").session); }},
    {"Import", [](Store&, const std::string& path) { add_records(path, std::vector<Record>{record("u2")}); }},
    {"Scorecard",
     [](Store& store, const std::string&) {
       Scorecard card;
       card.session = 1;
       store.history().add(card);
     }},
    {"Merge",
     [](Store&, const std::string& path) {
       add_records(path + ".other", std::vector<Record>{record("u2")});
       merge(path, path + ".other");
     }},
    {"Prune", [](Store&, const std::string& path) { prune(path, std::numeric_limits<std::int64_t>::max(), 0, false); }},
};

class TwoWriters : public testing::TestWithParam<Case> {};

TEST_P(TwoWriters, TheSecondWaits) {
  const TemporaryFolder folder;
  const std::string path = folder.path + "/x.db";
  add_records(path, std::vector<Record>{record("u1")});
  const auto store = open_sqlite(path, Access::write);
  Connection other(path, Access::write);
  other.database().exec("BEGIN IMMEDIATE");
  std::thread ends([&] {
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
    other.database().exec("ROLLBACK");
  });
  EXPECT_NO_THROW(GetParam().write(*store, path));
  ends.join();
}

INSTANTIATE_TEST_SUITE_P(Store, TwoWriters, testing::ValuesIn(cases), [](const auto& p) { return p.param.name; });

}  // namespace
}  // namespace harness
