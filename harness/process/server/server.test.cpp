// Tests the parts of the kind `server` that need no server. The load tools' lines are from their real output, except
// for those of oha and of k6 before version 1.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <deque>
#include <set>
#include <string>

#include "harness/process/process.h"
#include "harness/process/server/load_tools.h"
#include "harness/process/server/ports.h"
#include "harness/process/server/traffic_counter.h"

namespace harness {
namespace {

TEST(LoadOutput, HasTheRequestsAndErrorsOfEachTool) {
  const struct {
    const char* output;
    std::int64_t requests;
    const char* errors;
  } cases[] = {
      {"Complete requests:      10\nFailed requests:        0\nTotal transferred:      1415 bytes\n", 10, ""},
      {"Complete requests:      10\nFailed requests:        0\nNon-2xx responses:      5\n", 10,
       "Non-2xx responses: 5"},
      {"Complete requests:      10\nFailed requests:        5\n   (Connect: 0, Receive: 0, Length: 5, Exceptions: 0)\n",
       10, "Failed requests: 5; ab also counts responses whose length varies, unless it gets -l"},
      {"  0.001 [500]\t|■■■\nStatus code distribution:\n  [200]\t500 responses\n  [304]\t2 responses\n", 502, ""},
      {"Status code distribution:\n  [200]\t5 responses\n  [500]\t5 responses\n", 10, "[500] 5 responses"},
      {"Status code distribution:\n  [200]\t5 responses\n\nError distribution:\n  [5]\tGet \"/drop\": EOF\n", 5,
       "[5] Get \"/drop\": EOF"},
      {"Status code distribution:\n  [200] 90 responses\n\nError distribution:\n  [4] aborted due to deadline\n", 90,
       ""},
      {R"({"statusCodeDistribution": {"200": 9}, "errorDistribution": {"timeout": 3}})", 9, "[3] timeout"},
      {"    checks_failed......: 0.00%  0 out of 10\n    http_req_failed....: 0.00% 0 out of 10\n"
       "    iterations.........: 10     111.514686/s\n",
       10, ""},
      {"    http_req_failed....: 50.00% 5 out of 10\n", 0, "http_req_failed....: 50.00% 5 out of 10"},
      {"    checks_failed......: 50.00% 5 out of 10\n", 0, "checks_failed......: 50.00% 5 out of 10"},
      {"  checks.....: 100.00% ✓ 10 ✗ 0\n  http_req_failed....: 0.00%  ✓ 0   ✗ 10\n", 0, ""},
      {"  checks.....: 100.00% 10 out of 10\n", 0, ""},
      {"  checks.....: 90.00% 9 out of 10\n", 0, "checks.....: 90.00% 9 out of 10"},
      {"✗ http_req_failed....: 10.00%  ✓ 1   ✗ 9\n", 0, "✗ http_req_failed....: 10.00% ✓ 1 ✗ 9"},
      {"level=error msg=\"Error: boom\" source=stacktrace\n", 0, "level=error msg=\"Error: boom\" source=stacktrace"},
      {"requests: 10 total, 10 started, 10 done, 10 succeeded, 0 failed, 0 errored, 0 timeout\n", 10, ""},
      {"requests: 10 total, 10 started, 10 done, 5 succeeded, 5 failed, 0 errored, 0 timeout\n", 10,
       "requests: 10 total, 10 started, 10 done, 5 succeeded, 5 failed, 0 errored, 0 timeout"},
      {"  778 requests in 1.00s, 107.63KB read\n  Non-2xx or 3xx responses: 389\n", 778,
       "Non-2xx or 3xx responses: 389"},
      {"  Socket errors: connect 0, read 452, write 0, timeout 0\n", 0,
       "Socket errors: connect 0, read 452, write 0, timeout 0"},
      {"number of transactions actually processed: 40/40\nnumber of failed transactions: 0 (0.000%)\n", 40, ""},
      {"number of transactions actually processed: 37/40\nnumber of failed transactions: 3 (7.500%)\n", 37,
       "number of failed transactions: 3 (7.500%)"},
      {" \rGET: rps=0.0\r====== GET ======\n  100 requests completed in 0.02 seconds\n====== SET ======\n"
       "  100 requests completed in 0.02 seconds\n",
       200, ""},
      {"nosuch: rps=0.0\rError from server: ERR unknown command\n", 0, "Error from server: ERR unknown command"},
      {R"({"statusCodeDistribution": 1)", 0, ""}};
  for (const auto& [output, requests, errors] : cases) {
    const LoadReport report = read_load_output(output);
    EXPECT_EQ(report.requests, requests) << output;
    EXPECT_EQ(report.errors, errors) << output;
  }
}

TEST(LoadOutput, IsStillCheckedForErrorsIfAPatternCountsTheRequests) {
  const LoadReport report =
      read_load_output(std::string(1'000'000, 'x').append("\nsent 7\nNon-2xx responses: 1\n"), R"(sent (\d+))");
  EXPECT_EQ(report.requests, 7);
  EXPECT_EQ(report.errors, "Non-2xx responses: 1");
}

TEST(LoadOutput, MayGroupTheDigitsOfItsCount) {
  EXPECT_EQ(read_load_output("sent 1,234 requests\n", "([0-9,]+) requests").requests, 1234);
}

// k6 1.2.3 wrote these numbers for a script with handleSummary().
TEST(LoadOutput, IsCompletedByTheExportOfK6) {
  const auto report = [](const std::string& metrics) {
    return read_load_output("done\n", "",
                            R"({"metrics": {"iterations": {"count": 3, "rate": 432.05})" + metrics + "}}");
  };
  EXPECT_EQ(report(R"(, "http_req_failed": {"passes": 3, "fails": 0})").errors, "http_req_failed...: 3");
  EXPECT_EQ(report(R"(, "checks": {"passes": 4, "fails": 2})").errors, "checks_failed...: 2");
  const LoadReport good = report(R"(, "http_req_failed": {"passes": 0, "fails": 3})");
  EXPECT_TRUE(good.has_summary && good.errors.empty() && good.requests == 3);
  for (const char* exported : {"", "[1]", R"({"metrics": {"iterations": 3}})"})
    EXPECT_FALSE(read_load_output("done\n", "", exported).has_summary) << exported;
}

TEST(LoadCommand, IsRefusedIfItsDurationDoesNotFollowTheServer) {
  const auto problem = [](const char* line) { return load_problem(split_arguments(line), false); };
  EXPECT_THAT(problem("env A=1 /usr/bin/ab -t10 URL"), testing::HasSubstr("replace -t with -n 200"));
  EXPECT_THAT(problem("pgbench --time=5"), testing::HasSubstr("replace --time with -t 200"));
  EXPECT_THAT(problem("wrk URL"), testing::HasSubstr("always"));
  for (const char* line : {"hey -n 200 -t 5 URL", "pgbench -t 50", "k6 run -d 1m -i 10 a.js", "redis-benchmark -t get"})
    EXPECT_EQ(problem(line), "") << line;
  EXPECT_EQ(load_problem({"wrk", "--threads", "2"}, true), "");
  EXPECT_THAT(load_problem({"redis-benchmark", "--threads", "2"}, true), testing::HasSubstr("remove --threads"));
}

TEST(ReservedPorts, AreNeverEqual) {
  // Without the lock, two of 500 random ports would nearly always be equal.
  const std::deque<ReservedPort> ports(500);
  std::set<int> numbers;
  for (const ReservedPort& port : ports) numbers.insert(port.number());
  EXPECT_EQ(numbers.size(), ports.size());
}

void wait_for_socket(const FileDescriptor& fd, short event) {
  pollfd ready = {fd.get(), event, 0};
  ASSERT_EQ(poll(&ready, 1, 60'000), 1);
}

// Sends `bytes` and then the end of the stream, and returns how many bytes arrive before the end of the stream.
std::size_t transfer_between(const FileDescriptor& from, const FileDescriptor& to, std::size_t bytes) {
  std::string buffer(1 << 18, 'x');
  for (std::size_t received = 0;;) {
    pollfd ready[] = {{bytes > 0 ? from.get() : -1, POLLOUT, 0}, {to.get(), POLLIN, 0}};
    if (poll(ready, 2, 60'000) <= 0) return received;
    if (ready[0].revents != 0) {
      bytes -= std::size_t(std::max<ssize_t>(0, send(from.get(), buffer.data(), std::min(bytes, buffer.size()), 0)));
      if (bytes == 0) shutdown(from.get(), SHUT_WR);
    }
    const ssize_t size = recv(to.get(), buffer.data(), buffer.size(), MSG_DONTWAIT);
    if (size == 0) return received;
    received += std::size_t(std::max<ssize_t>(0, size));
  }
}

TEST(TrafficCounter, RelaysAndCountsBothDirections) {
  const ReservedPort port;
  const FileDescriptor listener = listen_on_loopback(port.number());
  EXPECT_TRUE(std::ranges::any_of(listening_sockets(), [&](const ListeningSocket& socket) {
    return socket.port == port.number() && socket.is_loopback;
  }));
  TrafficCounter counter(Loopback::ipv4, port.number());
  const FileDescriptor client = connect_to_loopback(Loopback::ipv4, counter.port());
  wait_for_socket(listener, POLLIN);
  const FileDescriptor server(accept4(listener.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
  EXPECT_EQ(transfer_between(client, server, 100), 100u);
  EXPECT_EQ(transfer_between(server, client, 20'000'000), 20'000'000u);
  const Traffic traffic = counter.finish();
  EXPECT_TRUE(traffic.is_complete);
  EXPECT_EQ(traffic.connections, 1);
  EXPECT_EQ(traffic.request_bytes, 100);
  EXPECT_EQ(traffic.response_bytes, 20'000'000);
}

}  // namespace
}  // namespace harness
