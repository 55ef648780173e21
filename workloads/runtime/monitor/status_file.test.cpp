#include "workloads/runtime/monitor/status_file.h"

#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <system_error>

#include "workloads/runtime/testing.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;

class StatusFileTest : public testing::Test {
 protected:
  nlohmann::json read_status() const { return nlohmann::json::parse(std::ifstream(path)); }
  const workloads::TemporaryFolder temporary;
  const std::string folder = temporary.path, path = folder + "/agents.json";
};

TEST_F(StatusFileTest, ReportsARunningSystemAndItsEnd) {
  System system({.workers = 1, .turn_limit = 1min});
  std::atomic<int> alert_count{0};
  {
    const StatusFile status(system,
                            {.path = path,
                             .rules = {{.gauge = "orders", .above = 5, .until = 5, .impact = "", .actions = {"hire"}}},
                             .gauges = {{"orders", [] { return 7.0; }}},
                             .tell = [&alert_count](const auto& alerts) { alert_count += int(alerts.size()); },
                             .every = 1ms});
    system.spawn([](Context&) -> Agent {
      throw std::runtime_error("<b>\xff");  // invalid UTF-8
      co_return;
    });
    system.spawn({.background = true}, [](Context& self) -> Agent { co_await self.receive(); });
    system.run();
    nlohmann::json current = read_status();
    for (int i = 0; i < 20'000 && (current["failures"].empty() || current["history"]["agents"].back() != 1); ++i) {
      std::this_thread::sleep_for(1ms);
      current = read_status();  // the file is never partly written
    }
    EXPECT_EQ(current["state"], "running");
    EXPECT_EQ(current["failures"].at(0)["why"], "<b>\uFFFD");
    EXPECT_EQ(current["history"]["agents"].back(), 1);
    EXPECT_EQ(current["workers"].size(), 1u);
    EXPECT_EQ(current["alerts"].at(0)["gauge"], "orders");
    EXPECT_EQ(current["suggestions"], nlohmann::json({"hire"}));
  }
  EXPECT_EQ(read_status()["state"], "ended");
  EXPECT_EQ(alert_count, 1);
}

TEST_F(StatusFileTest, ErrorNamesTheUnwritableFile) {
  System system({.workers = 1});
  try {
    const StatusFile status(system, {.path = folder + "/none/agents.json"});
    FAIL();
  } catch (const std::system_error& error) {
    EXPECT_EQ(error.code(), std::errc::no_such_file_or_directory);
    EXPECT_NE(std::string(error.what()).find("none/agents.json"), std::string::npos);
  }
}

}  // namespace
