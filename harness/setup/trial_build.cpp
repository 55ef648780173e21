#include "harness/setup/trial_build.h"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <fstream>
#include <iterator>
#include <mutex>
#include <sstream>
#include <thread>

#include "harness/refs/build_errors.h"
#include "harness/refs/shell.h"
#include "harness/suite/temporary.h"
#include "harness/whole_file.h"

namespace setup {
namespace {

using namespace harness;

constexpr std::chrono::seconds look_every{1};

std::function<void(const std::string&)>& shower() {
  static std::function<void(const std::string&)> show;
  return show;
}

std::string last_line(const std::string& log) {
  constexpr std::streamoff most = 4096;
  std::ifstream file(log, std::ios::binary | std::ios::ate);
  file.seekg(std::max<std::streamoff>(0, std::streamoff(file.tellg()) - most));
  return last_lines({std::istreambuf_iterator<char>(file), {}}, 1);
}

// Shows how a log grows, until it goes.
class Shown {
 public:
  explicit Shown(const std::string& log) {
    if (!shower()) return;
    thread_ = std::jthread([log](const std::stop_token& stop) {
      std::mutex mutex;
      std::condition_variable_any ended;
      std::unique_lock lock(mutex);
      while (!ended.wait_for(lock, stop, look_every, [&] { return stop.stop_requested(); })) {
        if (const std::string last = last_line(log); !last.empty()) shower()(last);
      }
    });
  }

 private:
  std::jthread thread_;
};

}  // namespace

ShownBuilds::ShownBuilds(std::function<void(const std::string&)> show) { shower() = std::move(show); }
ShownBuilds::~ShownBuilds() { shower() = {}; }

ShellResult try_line(const std::string& line, double limit_s) {
  const TemporaryFolder folder;
  const std::string log = folder.path + "/log";
  const Shown shown(log);
  ShellResult done = shell_for_build("{ " + line + "\n} > " + harness::quoted(log) + " 2>&1", "", {}, limit_s);
  done.output = whole_file(log).value_or("") + done.errors;
  return done;
}

std::string error_in(const std::string& said) {
  if (std::string missing = missing_program(said); !missing.empty()) return missing;
  std::string text = first_error(said);
  if (text.empty()) text = last_lines(said, 1);
  std::istringstream words(text);
  std::string line;
  for (std::string word; words >> word;) line += (line.empty() ? "" : " ") + word;
  return line;
}

std::string error_of(const std::vector<std::string>& commands) {
  for (const std::string& line : commands) {
    const ShellResult done = try_line(line);
    if (done.exit != 0) return error_in(done.output);
  }
  return "";
}

bool is_installed(const std::string& program) { return shell("command -v " + harness::quoted(program)).exit == 0; }

}  // namespace setup
