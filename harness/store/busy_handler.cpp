#include "harness/store/busy_handler.h"

#include <sqlite3.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <ctime>
#include <fstream>
#include <sstream>

namespace harness {
namespace {

using namespace std::chrono_literals;

constexpr std::chrono::seconds max_lock_wait = 15min, wait_after_signal = 5s, wait_message_delay = 1s;
constexpr std::timespec lock_poll_interval = {0, 10'000'000};

// The bytes that SQLite locks: https://www.sqlite.org/fileformat2.html#the_lock_byte_page
constexpr std::uint64_t first_lock_byte = 0x40000000, last_lock_byte = first_lock_byte + 511;

// Returns the program name and subcommand of a process, without options.
std::string command_of(std::int64_t process) {
  std::ifstream file("/proc/" + std::to_string(process) + "/cmdline");
  std::string text, word;
  for (int i = 0; i < 3 && std::getline(file, word, '\0') && !word.starts_with("-"); ++i)
    text += i == 0 ? word.substr(word.rfind('/') + 1) : " " + word;
  return text.empty() ? "another program" : text;
}

}  // namespace

// This reads /proc/locks instead of calling fcntl(F_GETLK). That call needs an open file, and closing the file again
// would release SQLite's own locks.
std::string holder_of(const std::string& path) {
  struct stat file = {};
  if (stat(path.c_str(), &file) != 0) return "";
  std::int64_t reader = 0;
  std::ifstream locks("/proc/locks");
  for (std::string line; std::getline(locks, line);) {
    // A line looks like "1: POSIX  ADVISORY  WRITE 4711 fe:01:1234 1073741826 1073742335".
    std::istringstream line_stream(line);
    std::string number, kind, is_advisory, access, file_id;
    std::int64_t process = 0;
    std::uint64_t from = 0, to = 0;
    if (!(line_stream >> number >> kind >> is_advisory >> access >> process >> file_id >> from >> to)) continue;
    const bool is_same_file = file_id.substr(file_id.rfind(':') + 1) == std::to_string(file.st_ino);
    if (!is_same_file || process == getpid() || from > last_lock_byte || to < first_lock_byte) continue;
    if (access == "WRITE") return command_of(process) + " (process " + std::to_string(process) + ")";
    reader = process;
  }
  return reader == 0 ? "" : command_of(reader) + " (process " + std::to_string(reader) + ")";
}

BusyHandler::BusyHandler(sqlite3* connection) : connection_(connection) {
  sqlite3_busy_handler(connection, &BusyHandler::ask, this);
}

int BusyHandler::ask(void* self, int attempts) { return static_cast<BusyHandler*>(self)->goes_on(attempts) ? 1 : 0; }

bool BusyHandler::goes_on(int attempts) {
  const Clock::time_point now = Clock::now();
  if (attempts == 0) {
    tell_at_ = now + wait_message_delay;
    until_ = now + max_lock_wait;
    told_.clear();
  }
  if (now >= tell_at_) {
    tell_at_ = now + wait_message_delay;
    const char* const path = sqlite3_db_filename(connection_, "main");
    const std::string holder = holder_of(path);
    if (told_.empty() || (!holder.empty() && holder != told_)) {
      told_ = holder.empty() ? "another program" : holder;
      say("waiting for " + told_ + ", which uses " + path);
    }
  }
  // A signal interrupts the sleep. The user wants to stop, so shorten the deadline.
  if (nanosleep(&lock_poll_interval, nullptr) != 0) until_ = std::min(until_, now + wait_after_signal);
  return now < until_;
}

}  // namespace harness
