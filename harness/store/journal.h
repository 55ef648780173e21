// The journal of optimisation loops records every idea that was tried, with its answer. Ideas that share a start commit
// belong to one loop, even if they were tried in different work trees of a clone.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/store/store.h"
#include "harness/support/words.h"

namespace harness {

// The outcome of an idea. It's `none` during the measurement, and `stopped` if the process ended without an answer.
enum class Answer { none, kept, dropped, undecided, broken, stopped };
constexpr std::array<std::string_view, 6> words_of(Answer) {
  return {"", "kept", "dropped", "undecided", "broken", "stopped"};
}

// Changes are fractions of the old value, and positive is worse: -0.02 means 2 % less time.
struct Idea {
  std::int64_t id = 0;
  std::string start;       // the commit at which its loop started
  std::string words = {};  // the user's description
  Word<Answer> answer = {};
  std::string reason = {};
  std::string best = {}, commit = {};  // the best version so far, and the idea's own commit
  std::string benchmark = {};
  std::int64_t pairs = 0;
  std::optional<double> change = {}, lo = {}, hi = {};
  std::optional<double> total = {}, total_lo = {}, total_hi = {};  // relative to `start`, if it was kept
  double least = 0, error = 0;                                     // the minimum gain, and the significance level
  std::optional<double> checks_s = {};
  std::int64_t started_ns = 0;
  std::optional<std::int64_t> ended_ns = {};
  std::int64_t process = 0, process_started = 0;
  std::optional<std::int64_t> session = {};
};

class Journal {
 public:
  virtual ~Journal() = default;
  // Returns all ideas in the order in which they began. An unfinished idea whose process is gone is `stopped`.
  virtual std::vector<Idea> ideas() = 0;
  // Adds an idea for this process, and returns it with its id. `prepare` receives the loop's earlier ideas, and may
  // update the new one. No other idea can begin in the meantime.
  virtual Idea begin(Idea idea, const std::function<void(Idea&, std::span<const Idea>)>& prepare) = 0;
  // Writes the answer. `settle` receives the current state of the loop's other ideas, and may change the answer. No
  // other idea is written in the meantime.
  virtual Idea end(Idea idea, const std::function<void(Idea&, std::span<const Idea>)>& settle) = 0;
  // Updates an idea with later results, such as the total gain.
  virtual void write(const Idea& idea) = 0;
};

// Returns the verdict that decided an idea. If its session is gone, only the benchmark's name is set.
Verdict deciding_verdict(const Idea& idea, Store& store);

// Opens the journal in the SQLite file at `path`. Write access creates the file if necessary.
std::unique_ptr<Journal> open_journal(const std::string& path, Access access = Access::write);

}  // namespace harness
