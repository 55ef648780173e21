#include "harness/pairing/callgrind.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <filesystem>
#include <iterator>
#include <map>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "harness/process/process.h"

namespace harness {
namespace {

constexpr std::string_view allocators[] = {"malloc",   "calloc",        "realloc",
                                           "memalign", "aligned_alloc", "posix_memalign"};

// The number at the start of the text.
double leading_number(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  double value = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), value).ec != std::errc() || value < 0) {
    throw std::runtime_error("valgrind wrote '" + std::string(text.substr(0, 40)) + "' instead of a number");
  }
  return value;
}

// "16 400", "+3 400", "-3 400" and "* 400": a line of the source, maybe from the one before, and its cost.
bool is_place(const std::string& line) {
  return !line.empty() &&
         (std::isdigit(static_cast<unsigned char>(line[0])) || line[0] == '+' || line[0] == '-' || line[0] == '*');
}
std::string_view after_place(std::string_view line) { return line.substr(std::min(line.find(' '), line.size())); }

// What a miss costs, in cycles: the weights that KCachegrind's cycle estimation has. Of the events of a cache, L is its
// last level, and m a miss.
double stall_of(std::string_view event) {
  if (event == "I1mr" || event == "D1mr" || event == "D1mw" || event == "Bcm" || event == "Bim") return 10;
  if (event == "ILmr" || event == "DLmr" || event == "DLmw") return 100;
  return 0;
}

// Of the line "totals: 4312 20 7", by the names that "events: Ir Dr D1mr" gives its numbers.
double stalls_of(const std::string& events, const std::string& totals) {
  std::istringstream names(events), numbers(totals);
  double sum = 0, number = 0;
  for (std::string name; names >> name && numbers >> number;) sum += stall_of(name) * number;
  return sum;
}

// A name is written once, as "(12) malloc", and then called "(12)"; 'N after it is a depth of recursion.
class Names {
 public:
  std::string of(const std::string& written) {
    const std::size_t end = written.find(')');
    if (written.empty() || written[0] != '(' || end == std::string::npos) return plain(written);
    std::string& name = known_[written.substr(0, end)];
    if (const std::size_t at = written.find_first_not_of(' ', end + 1); at != std::string::npos) {
      name = plain(written.substr(at));
    }
    return name;
  }

 private:
  static std::string plain(const std::string& name) { return name.substr(0, name.find('\'')); }
  std::map<std::string, std::string> known_;
};

}  // namespace

std::vector<std::string> counted(const std::vector<std::string>& command, const Extent& extent, const std::string& file,
                                 Misses misses) {
  // Alone: options in $VALGRIND_OPTS or ~/.valgrindrc would write the counts in another form, or count something else.
  std::vector<std::string> all = {"valgrind", "--command-line-only=yes", "--tool=callgrind",
                                  "--callgrind-out-file=" + file};
  if (!extent.inside.empty()) all.push_back("--toggle-collect=" + extent.inside);
  if (!extent.from.empty()) all.insert(all.end(), {"--zero-before=" + extent.from, "--dump-before=" + extent.until});
  if (misses == Misses::simulated) all.insert(all.end(), {"--cache-sim=yes", "--branch-sim=yes"});
  all.insert(all.end(), command.begin(), command.end());
  return all;
}

std::vector<std::string> written(const Extent& extent, const std::string& file) {
  if (extent.from.empty()) return {file};
  std::vector<std::string> parts;  // FILE.1 and so on, one each time
  while (std::filesystem::exists(file + '.' + std::to_string(parts.size() + 1))) {
    parts.push_back(file + '.' + std::to_string(parts.size() + 1));
  }
  return parts;
}

Counts read_counts(std::istream& file) {
  Counts counts;
  Names names;
  std::string function, callee, events;
  const auto is_allocator = [](const std::string& name) {
    return std::find(std::begin(allocators), std::end(allocators), name) != std::end(allocators);
  };
  bool summed = false, of_instructions = false, is_inclusive = false;
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with("events:")) {
      of_instructions = line.starts_with("events: Ir");
      events = line.substr(7);
    } else if (line.starts_with("fn=")) {
      function = names.of(line.substr(3));
    } else if (line.starts_with("cfn=")) {
      callee = names.of(line.substr(4));
    } else if (line.starts_with("calls=")) {
      const double calls = leading_number(line.substr(6));
      counts.calls[callee] += calls;
      // What one allocator asks of another is still one allocation: glibc's realloc(nullptr, n) calls malloc.
      if (is_allocator(callee) && !is_allocator(function)) counts.allocations += calls;
      is_inclusive = true;  // the next line is what those calls cost, which the callee's own lines say too
    } else if (line.starts_with("totals:")) {
      counts.instructions = leading_number(line.substr(7));
      counts.stalls = stalls_of(events, line.substr(7));
      summed = true;
    } else if (is_place(line)) {
      const double cost = leading_number(after_place(line));
      counts.inclusive[function] += cost;
      if (!std::exchange(is_inclusive, false)) counts.by_function[function] += cost;
    }
  }
  if (!summed || !of_instructions) throw std::runtime_error("valgrind wrote no counts");
  if (counts.instructions == 0) throw std::runtime_error("valgrind counted nothing in the code that is timed");
  return counts;
}

Counts per_operation(Counts all, std::int64_t operations) {
  const double count = double(operations);
  all.instructions /= count;
  all.stalls /= count;
  all.allocations /= count;
  for (auto* by_name : {&all.by_function, &all.inclusive, &all.calls}) {
    for (auto& [name, value] : *by_name) value /= count;
  }
  return all;
}

std::map<std::string, double> changed_functions(const Counts& base, const Counts& head) {
  std::map<std::string, double> change = head.by_function;
  for (const auto& [function, instructions] : base.by_function) change[function] -= instructions;
  return change;
}

std::string counting_obstacle() {
  return found_in_path("valgrind").empty() ? "valgrind is not installed: apt-get install valgrind" : "";
}

}  // namespace harness
