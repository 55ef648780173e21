#include "harness/runs/same_machine.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "harness/runs/across_machines.h"

namespace harness {
namespace {

constexpr std::string_view digits = "0123456789";

// Returns the position of the suffix ", 8 cpus" in a name without a clock rate, or npos if there is no such suffix.
std::size_t end_of_host(const std::string& machine) {
  constexpr std::string_view before = ", ", after = " cpus";
  if (!machine.ends_with(after)) return std::string::npos;
  const std::size_t comma = machine.rfind(before), number = comma + before.size();
  const bool is_number = comma != std::string::npos && number + after.size() < machine.size() &&
                         machine.find_first_not_of(digits, number) == machine.size() - after.size();
  return is_number ? comma : std::string::npos;
}

void join(SeriesHistory& into, SeriesHistory more) {
  into.points.insert(into.points.end(), std::make_move_iterator(more.points.begin()),
                     std::make_move_iterator(more.points.end()));
  into.values.insert(into.values.end(), more.values.begin(), more.values.end());
  into.parts.insert(into.parts.end(), more.parts.begin(), more.parts.end());
  into.hosts += more.hosts;
}

// Sorts the points into the order of History::points().
void sort(SeriesHistory& h) {
  std::vector<std::size_t> order(h.points.size());
  for (std::size_t i = 0; i < order.size(); ++i) order[i] = i;
  std::sort(order.begin(), order.end(), [&](std::size_t l, std::size_t r) {
    const auto sort_key = [&](const Point& p) {
      return std::tuple(p.commit_time_s ? *p.commit_time_s * 1'000'000'000 : p.started_ns, p.started_ns, p.session);
    };
    return sort_key(h.points[l]) < sort_key(h.points[r]);
  });
  std::vector<Point> points;
  std::vector<double> values;
  for (const std::size_t i : order) {
    points.push_back(std::move(h.points[i]));
    values.push_back(h.values[i]);
  }
  h.points = std::move(points);
  h.values = std::move(values);
}

// Merges histories whose machines get the same name from `name_of`, in order of first appearance.
template <class NameOf>
std::vector<SeriesHistory> merge_by_machine_name(std::vector<SeriesHistory> histories, NameOf&& name_of) {
  std::map<std::tuple<std::string, std::string, std::string>, std::size_t> index_by_key;
  std::vector<SeriesHistory> out;
  for (SeriesHistory& h : histories) {
    const std::string machine = name_of(h);
    const auto [found, is_new] =
        index_by_key.try_emplace({machine_independent_key(h.stored.series), h.reference, machine}, out.size());
    if (is_new) {
      out.push_back(std::move(h));
      continue;
    }
    SeriesHistory& known = out[found->second];
    known.stored.series.machine_class = machine;
    join(known, std::move(h));
  }
  for (SeriesHistory& h : out) {
    if (h.parts.size() > 1) sort(h);
  }
  return out;
}

bool has_single_commit(const SeriesHistory& h) {
  std::set<std::string> commits;
  for (const Point& p : h.points) commits.insert(p.commit.empty() ? std::to_string(p.session) : p.commit);
  return commits.size() == 1;
}

}  // namespace

std::string without_clock_rate(const std::string& machine_class) {
  constexpr std::string_view before = " cpus of ", after = " MHz";
  const std::size_t position = machine_class.rfind(before);
  if (position == std::string::npos || !machine_class.ends_with(after)) return machine_class;
  const std::size_t rate = position + before.size(), end = machine_class.size() - after.size();
  if (rate >= end || machine_class.find_first_not_of(digits, rate) != end) return machine_class;
  return machine_class.substr(0, position) + " cpus";
}

bool are_different_machines(const std::string& a, const std::string& b) {
  const std::string first = without_clock_rate(a), second = without_clock_rate(b);
  return !first.empty() && !second.empty() && !first.starts_with(second) &&
         !second.starts_with(first);  // one name may append the core count
}

std::vector<SeriesHistory> join_machines(std::vector<SeriesHistory> histories) {
  for (SeriesHistory& h : histories) h.parts = {h.stored.id};
  histories = merge_by_machine_name(
      std::move(histories), [](const SeriesHistory& h) { return without_clock_rate(h.stored.series.machine_class); });
  return merge_by_machine_name(std::move(histories), [](SeriesHistory& h) {
    const std::string machine = without_clock_rate(h.stored.series.machine_class);
    const std::size_t end = end_of_host(machine);
    if (end == std::string::npos || !has_single_commit(h)) return machine;
    h.hosts = 1;
    return "unknown machine" + machine.substr(end);
  });
}

}  // namespace harness
