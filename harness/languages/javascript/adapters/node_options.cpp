#include "harness/languages/javascript/adapters/node_options.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "harness/support/temporary.h"

namespace harness {
namespace {

// Version managers make `node` a script that runs the next `node` in PATH, which is this wrapper again. In that case,
// the options have already been added.
constexpr const char* node_wrapper_text = R"(#!/bin/sh
case "$SWARMPERF_NODE_OPTIONS " in
"$1 "*) PATH=$SWARMPERF_PATH exec node "$@" ;;
esac
exec "$SWARMPERF_NODE" $SWARMPERF_NODE_OPTIONS "$@"
)";

// The script is written once, before suites run at the same time: a file that another child still has open for writing
// can't be executed.
class NodeWrapperScript {
 public:
  NodeWrapperScript() {
    std::ofstream(path()) << node_wrapper_text;
    std::filesystem::permissions(path(), std::filesystem::perms::owner_all);
  }
  const std::string& folder() const { return folder_.path; }
  std::string path() const { return folder() + "/node"; }
  bool is_executable() const { return access(path().c_str(), X_OK) == 0; }  // false if /tmp is mounted with noexec

 private:
  const TemporaryFolder folder_;
};

}  // namespace

void add_node_options(Command& command, const AdapterRequest& request) {
  std::vector<std::string> options = {"--min-semi-space-size=16", "--no-concurrent-recompilation"};
  if (request.is_plain) options.clear();
  if (request.is_plain && request.shares_core) options.emplace_back("--single-threaded-gc");
  if (request.has_long_run && request.shares_core)
    options.insert(options.end(), {"--initial-old-space-size=256", "--no-memory-reducer"});
  if (request.seed) options.push_back("--random-seed=" + std::to_string(*request.seed));
  if (options.empty()) return;
  command.added["SWARMPERF_NODE_OPTIONS"] = fmt::format("{}", fmt::join(options, " "));
  auto& arguments = command.arguments;
  if (std::filesystem::path(arguments[0]).filename() == "node")
    arguments.insert(arguments.begin() + 1, options.begin(), options.end());
  const char* const path = std::getenv("PATH");
  const std::string node = found_in_path("node");
  static const NodeWrapperScript wrapper;
  if (path == nullptr || !node.starts_with('/') || !wrapper.is_executable()) return;
  command.added.insert({{"SWARMPERF_NODE", node}, {"SWARMPERF_PATH", path}, {"PATH", wrapper.folder() + ":" + path}});
}

}  // namespace harness
