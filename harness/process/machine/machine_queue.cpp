#include "harness/process/machine/machine_queue.h"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <thread>

#include "harness/process/machine/machine.h"
#include "harness/process/machine/processor.h"
#include "harness/process/starting/interrupt.h"

namespace harness {
namespace {

constexpr auto queue_poll_interval = std::chrono::milliseconds(100);
constexpr auto estimate_update_interval = std::chrono::seconds(1);
constexpr std::size_t max_queue_entry_bytes = 4096;

// The folder is in /tmp and open to all users, because they share the machine. SWARMPERF_LOCK names another location,
// for measurements that don't need a quiet machine, such as those with scripted times.
std::string queue_folder() {
  const char* const lock_path = std::getenv("SWARMPERF_LOCK");
  return (lock_path && *lock_path ? std::string(lock_path) : "/tmp/swarmperf.lock") + ".d";
}

// Locks the queue's folder, so that only one process at a time reads or changes the queue.
class LockedQueueFolder {
 public:
  LockedQueueFolder() : path_(queue_folder()) {
    // The sticky bit lets all users add files, but remove only their own.
    if (mkdir(path_.c_str(), 0777) == 0) chmod(path_.c_str(), 01777);
    fd_ = open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC | O_NOFOLLOW);
    if (fd_ >= 0) flock(fd_, LOCK_EX);
  }
  LockedQueueFolder(const LockedQueueFolder&) = delete;
  LockedQueueFolder& operator=(const LockedQueueFolder&) = delete;
  ~LockedQueueFolder() {
    if (fd_ >= 0) close(fd_);
  }
  bool is_open() const { return fd_ >= 0; }
  std::string file(std::int64_t number) const { return fmt::format("{}/{:09}", path_, number); }

  // Returns the entries of live processes, in order. Removes stale entries if this user is allowed to.
  std::vector<MachineUser> queue() const {
    std::vector<MachineUser> users;
    DIR* const entries = fd_ < 0 ? nullptr : opendir(path_.c_str());
    if (entries == nullptr) return users;
    while (const dirent* entry = readdir(entries)) {
      const std::string name = entry->d_name;
      if (name.size() != 9 || !std::all_of(name.begin(), name.end(), [](char c) { return c >= '0' && c <= '9'; }))
        continue;
      if (auto user = read_live_entry(std::stoll(name))) users.push_back(std::move(*user));
    }
    closedir(entries);
    std::sort(users.begin(), users.end(), [](const auto& a, const auto& b) { return a.number < b.number; });
    return users;
  }

 private:
  std::optional<MachineUser> read_live_entry(std::int64_t number) const {
    const int fd = open(file(number).c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    if (fd < 0) return std::nullopt;
    const bool is_held = flock(fd, LOCK_SH | LOCK_NB) != 0;
    std::string text(max_queue_entry_bytes, '\0');
    const auto length = is_held ? read(fd, text.data(), text.size()) : 0;
    close(fd);
    if (!is_held) {
      unlink(file(number).c_str());
      return std::nullopt;
    }
    text.resize(std::size_t(std::max<ssize_t>(length, 0)));
    return parse_entry(number, text);
  }

  // An entry in another version's format is treated as a process that uses the whole machine.
  static MachineUser parse_entry(std::int64_t number, const std::string& text) {
    MachineUser user{.number = number, .alone = true, .cores = {0}};
    const nlohmann::json entry = nlohmann::json::parse(text, nullptr, false);
    if (!entry.is_object()) return user;
    try {
      return {.number = number,
              .process = entry.at("process"),
              .command = entry.at("command"),
              .folder = entry.at("folder"),
              .alone = entry.at("alone"),
              .cores = entry.at("cores"),
              .until_s = entry.at("until"),
              .siblings = entry.value("siblings", std::vector<int>())};
    } catch (const nlohmann::json::exception&) {
      return user;
    }
  }

  std::string path_;
  int fd_ = -1;
};

// Returns swarmperf's subcommand, or the name of another program that embeds the engine.
std::string own_command() {
  std::string line(max_queue_entry_bytes, '\0');
  const int fd = open("/proc/self/cmdline", O_RDONLY | O_CLOEXEC);
  const auto length = fd < 0 ? 0 : read(fd, line.data(), line.size());
  if (fd >= 0) close(fd);
  line.resize(std::size_t(std::max<ssize_t>(length, 0)));
  const std::string program = std::filesystem::path(line.c_str()).filename();
  const std::string first_argument =
      program.size() < line.size() ? line.c_str() + std::string(line.c_str()).size() + 1 : "";
  const bool has_subcommand =
      program == "swarmperf" && !first_argument.empty() && std::isalpha(static_cast<unsigned char>(first_argument[0]));
  return has_subcommand ? first_argument : program;
}

std::string own_folder() {
  std::error_code ignored;
  const std::string folder = std::filesystem::current_path(ignored).string();
  const char* const home = std::getenv("HOME");
  const std::string home_prefix = home && *home ? std::string(home) + "/" : "";
  return !home_prefix.empty() && folder.starts_with(home_prefix) ? "~/" + folder.substr(home_prefix.size()) : folder;
}

// Replaces control characters, because the text comes from another user and goes to a terminal.
std::string printable(std::string text) {
  std::replace_if(
      text.begin(), text.end(), [](unsigned char c) { return c < ' ' || c == 0x7f; }, '?');
  return text;
}

std::int64_t unix_time_s() { return std::int64_t(std::time(nullptr)); }

std::size_t position_in_queue(std::span<const MachineUser> queue, std::int64_t number) {
  const auto found = std::find_if(queue.begin(), queue.end(), [&](const auto& user) { return user.number == number; });
  return std::size_t(found - queue.begin());
}

bool is_waiting(const MachineUser& user) { return user.cores.empty(); }

// Returns the user that `self` waits for: the one that ends first, or last if `self` needs the whole machine.
const MachineUser& blocking_user(std::span<const MachineUser> queue, std::size_t self) {
  const MachineUser* blocker = nullptr;
  for (const MachineUser& user : queue) {
    if (&user == &queue[self] || is_waiting(user)) continue;
    const bool ends_first =
        blocker != nullptr && user.until_s != 0 && (blocker->until_s == 0 || user.until_s < blocker->until_s);
    const bool ends_last = blocker != nullptr && user.until_s > blocker->until_s;
    if (blocker == nullptr || (queue[self].alone ? ends_last : ends_first)) blocker = &user;
  }
  return blocker == nullptr ? queue[self == 0 ? queue.size() - 1 : self - 1] : *blocker;
}

}  // namespace

std::vector<int> granted_cores(std::span<const MachineUser> queue, std::size_t self, std::span<const int> cores,
                               std::size_t max_cores) {
  const MachineUser& requester = queue[self];
  if (requester.alone) return self == 0 ? std::vector<int>(cores.begin(), cores.end()) : std::vector<int>();
  for (const MachineUser& earlier_user : queue.first(self)) {
    if (earlier_user.alone || earlier_user.cores.empty()) return {};
  }
  // The cores are divided among all users ahead of the first one that needs the whole machine.
  std::size_t sharers = 0;
  while (sharers < queue.size() && !queue[sharers].alone) ++sharers;
  const std::size_t fair_share = std::min(max_cores, std::max<std::size_t>(1, cores.size() / sharers));
  const auto is_taken = [&](int core) {
    return std::any_of(queue.begin(), queue.end(), [&](const MachineUser& user) {
      return &user != &requester && std::ranges::count(user.cores, core) + std::ranges::count(user.siblings, core) > 0;
    });
  };
  std::vector<int> granted = requester.cores;
  if (granted.size() > fair_share) granted.resize(fair_share);
  // Start with the last core, because interrupts and other programs tend to use the first ones.
  for (auto core = cores.rbegin(); core != cores.rend() && granted.size() < fair_share; ++core) {
    if (std::count(granted.begin(), granted.end(), *core) == 0 && !is_taken(*core)) granted.push_back(*core);
  }
  return granted;
}

std::vector<int> unclaimed(std::span<const MachineUser> queue, std::vector<int> cores) {
  std::vector<int> claimed, siblings;
  for (const MachineUser& user : queue) {
    claimed.insert(claimed.end(), user.cores.begin(), user.cores.end());
    siblings.insert(siblings.end(), user.siblings.begin(), user.siblings.end());
  }
  return cores_away_from(claimed, siblings, std::move(cores));
}

std::vector<int> cores_for_untimed(std::span<const MachineUser> queue, const std::vector<int>& measuring,
                                   const std::vector<int>& allowed) {
  if (std::vector<int> spare = unclaimed(queue, measuring); !spare.empty()) return spare;
  // Several of the other cores may be hardware threads of one physical core, so only one of them is used.
  const std::vector<int> others = unclaimed(queue, allowed);
  return others.empty() ? measuring : std::vector{others.front()};
}

std::string user_text(const MachineUser& user, std::int64_t now_s) {
  const std::string what = user.command == "ab" ? "comparison" : printable(user.command);
  std::string text = what.empty() ? "another measurement" : fmt::format("the {} in {}", what, printable(user.folder));
  text += fmt::format(" (process {})", user.process);
  if (user.until_s <= now_s) return text;
  const std::int64_t left_s = user.until_s - now_s;
  return text + (left_s < 90 ? fmt::format(", about {} s left", left_s)
                             : fmt::format(", about {} min left", (left_s + 30) / 60));
}

std::string waiting_text(std::span<const MachineUser> queue, std::size_t self, std::int64_t now_s) {
  const auto waiting_ahead = std::count_if(queue.begin(), queue.begin() + std::ptrdiff_t(self), is_waiting);
  std::string text = "waiting for " + user_text(blocking_user(queue, self), now_s);
  if (waiting_ahead > 0)
    text += fmt::format("; {} more {} ahead of you in the queue", waiting_ahead, waiting_ahead == 1 ? "is" : "are");
  return text;
}

std::string waiting_news(std::span<const MachineUser> queue, std::size_t self, std::int64_t now_s,
                         std::set<std::int64_t>& announced, std::int64_t& last_message_s) {
  constexpr std::int64_t longest_silence_s = 60;
  const bool was_announced = !announced.insert(blocking_user(queue, self).process).second;
  if (was_announced && now_s - last_message_s < longest_silence_s) return "";
  last_message_s = now_s;
  return waiting_text(queue, self, now_s);
}

std::vector<MachineUser> machine_users() { return LockedQueueFolder().queue(); }

MachineClaim::MachineClaim(std::size_t most_cores, const Say& say)
    : self_{.process = getpid(),
            .command = own_command(),
            .folder = own_folder(),
            .alone = most_cores == whole_machine},
      most_cores_(most_cores) {
  {
    const LockedQueueFolder folder;
    const std::vector<MachineUser> queue = folder.queue();
    self_.number = queue.empty() ? 1 : queue.back().number + 1;
    const auto create_entry = [&] {
      return open(folder.file(self_.number).c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0644);
    };
    // Another user's stale entry may still be there, and only that user can remove it.
    while (folder.is_open() && (file_ = create_entry()) < 0 && errno == EEXIST) ++self_.number;
    if (file_ < 0) {
      say("note: cannot write to " + queue_folder() + ", so a second swarmperf could measure at the same time");
      self_.cores = {measuring_core()};
      return;
    }
    fchmod(file_, 0644);  // all users must be able to read it, whatever the umask
    flock(file_, LOCK_EX);
    write();
  }
  try {
    wait(say);
  } catch (...) {
    close(file_);  // the next reader of the queue removes the unlocked entry
    throw;
  }
}

MachineClaim::~MachineClaim() {
  if (file_ < 0) return;
  const LockedQueueFolder folder;
  unlink(folder.file(self_.number).c_str());
  close(file_);
}

void MachineClaim::wait(const Say& say) {
  thread_local std::set<std::int64_t> announced;  // kept across comparisons, so that repeats don't flood the output
  std::int64_t last_message_s = unix_time_s();
  while (cores().empty()) {
    const std::vector<MachineUser> queue = machine_users();
    const std::size_t position = position_in_queue(queue, self_.number);
    if (position < queue.size() && queue.size() > 1) {
      if (const std::string news = waiting_news(queue, position, unix_time_s(), announced, last_message_s);
          !news.empty())
        say(news);
    }
    throw_if_interrupted();
    std::this_thread::sleep_for(queue_poll_interval);
  }
}

const std::vector<int>& MachineClaim::cores() {
  if (file_ < 0) return self_.cores;
  const LockedQueueFolder folder;
  const std::vector<MachineUser> queue = folder.queue();
  const std::size_t position = position_in_queue(queue, self_.number);
  if (position == queue.size()) return self_.cores;  // the file was removed, so keep the current cores
  std::vector<int> granted = granted_cores(queue, position, measuring_cores(), most_cores_);
  if (granted != self_.cores) {
    self_.cores = std::move(granted);
    self_.siblings = Processor().siblings_of(self_.cores);
    write();
  }
  return self_.cores;
}

void MachineClaim::will_take(double seconds) {
  const auto now = std::chrono::steady_clock::now();
  if (file_ < 0 || now - told_ < estimate_update_interval) return;
  told_ = now;
  const LockedQueueFolder folder;
  self_.until_s = unix_time_s() + std::int64_t(seconds);
  write();
}

// The caller must hold the folder's lock, so that nobody reads a partial entry.
void MachineClaim::write() const {
  const std::string text =
      nlohmann::json{{"process", self_.process},  {"command", self_.command}, {"folder", self_.folder},
                     {"alone", self_.alone},      {"cores", self_.cores},     {"until", self_.until_s},
                     {"siblings", self_.siblings}}
          .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  [[maybe_unused]] const bool is_written =
      ftruncate(file_, 0) == 0 && pwrite(file_, text.data(), text.size(), 0) == ssize_t(text.size());
}

}  // namespace harness
