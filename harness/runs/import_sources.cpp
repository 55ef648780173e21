#include "harness/runs/import_sources.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "harness/model/notice.h"
#include "harness/runs/configuration.h"
#include "harness/runs/same_machine.h"

namespace harness {
namespace {

constexpr const char* source_key = "source";  // A format sets it if the file names its repository, suite or program.
constexpr const char* history_file_key = "history_file";

constexpr Notice<std::string, std::string> source_is_separated{
    "H608",
    "{} has the same benchmark names as results from another source, so it gets lines of its own, marked [{}]",
    {"file", "configuration"}};
constexpr Notice<std::string> source_is_joined{
    "H609",
    "{} continues the lines of earlier imports with the same benchmark names, although it may have another source",
    {"file"}};

std::string import_detail(const Session& session, const char* key) {
  const nlohmann::json details = nlohmann::json::parse(session.details, nullptr, false);
  return details.contains(key) && details[key].is_string() ? details[key].get<std::string>() : "";
}

std::string with_import_detail(const std::string& text, const char* key, const std::string& value) {
  nlohmann::json details = nlohmann::json::parse(text, nullptr, false);
  if (!details.is_object() || value.empty()) return text;
  details[key] = value;
  return details.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string configuration_of(const Session& session) { return run_purpose_of(session.details).configuration; }

// The file's runs, and the earlier imports that could end up on the same lines.
class SourceComparison {
 public:
  SourceComparison(std::span<const Record> file, std::span<const Record> earlier, Store* store)
      : file_(file), store_(store) {
    for (const Record& record : file) {
      sources_.insert(import_detail(record.session, source_key));
      for (const Launch& launch : record.launches) names_.insert(launch.benchmarks.begin(), launch.benchmarks.end());
    }
    if (store != nullptr) stored_ = store->sessions();
    for (const Session& session : stored_) known_.push_back({&session, nullptr});
    for (const Record& record : earlier) known_.push_back({&record.session, &record});
    std::erase_if(known_, [](const Known& known) { return known.session->kind != SessionKind::import; });
  }

  // A history that has grown since its last import still has some of the same runs.
  const Session* same_run() const {
    std::set<std::string> uuids;
    for (const Record& record : file_) uuids.insert(record.session.uuid);
    const auto found = std::ranges::find_if(known_, [&](const Known& k) { return uuids.contains(k.session->uuid); });
    return found == known_.end() ? nullptr : found->session;
  }

  // Returns the newest import with some of the file's names, on its kind of machine and in its configuration.
  const Session* newest_namesake() const {
    constexpr std::size_t max_searched_runs = 50;
    const Session& own = file_[0].session;
    std::map<std::string, std::size_t> searched;  // by source, because one of them may have most of the runs
    for (auto known = known_.rbegin(); known != known_.rend(); ++known) {
      const Session& other = *known->session;
      if (without_clock_rate(other.machine.machine_class) != without_clock_rate(own.machine.machine_class) ||
          configuration_of(other) != configuration_of(own) ||
          ++searched[import_detail(other, source_key) + history_file_of(other)] > max_searched_runs)
        continue;
      for (const Launch& launch : known->record != nullptr ? known->record->launches : store_->launches(other.id)) {
        if (std::ranges::any_of(launch.benchmarks, [&](const std::string& name) { return names_.contains(name); }))
          return &other;
      }
    }
    return nullptr;
  }

  bool names_another_source(const Session& other) const {
    const std::string source = import_detail(other, source_key);
    return !source.empty() && !sources_.contains("") && !sources_.contains(source);
  }

  // One source has one history, so another that covers some of the same days can't be a part of it.
  bool overlaps_in_time(const Session& namesake) const {
    const auto [first, last] =
        std::ranges::minmax_element(file_, {}, [](const Record& r) { return r.session.started_ns; });
    bool has_earlier = false, has_later = false;
    for (const Known& known : known_) {
      const Session& other = *known.session;
      if (other.machine.machine_class != namesake.machine.machine_class ||
          history_file_of(other) != history_file_of(namesake) || configuration_of(other) != configuration_of(namesake))
        continue;
      has_earlier = has_earlier || other.started_ns <= last->session.started_ns;
      has_later = has_later || other.started_ns >= first->session.started_ns;
    }
    return has_earlier && has_later;
  }

  std::string unused_configuration(const std::string& wanted) const {
    std::set<std::string> used;
    for (const Known& known : known_) used.insert(configuration_of(*known.session));
    std::string name = wanted;
    for (int number = 2; used.contains(name); ++number) name = wanted + " " + std::to_string(number);
    return name;
  }

 private:
  struct Known {
    const Session* session;
    const Record* record;  // null if it's stored
  };

  std::span<const Record> file_;
  Store* store_;
  std::set<std::string> sources_, names_;
  std::vector<Session> stored_;
  std::vector<Known> known_;
};

}  // namespace

std::string history_file_of(const Session& session) { return import_detail(session, history_file_key); }

void separate_sources(std::span<Record> file, const std::string& path, std::span<const Record> earlier, Store* store) {
  if (file.empty() || (file.size() == 1 && import_detail(file[0].session, source_key).empty())) return;
  const bool is_history = file.size() > 1;
  const SourceComparison comparison(file, earlier, store);
  std::string configuration = configuration_of(file[0].session), id = is_history ? file[0].session.uuid : "";
  if (const Session* const same = comparison.same_run()) {
    if (configuration.empty()) configuration = configuration_of(*same);
    if (!history_file_of(*same).empty()) id = history_file_of(*same);
  } else if (const Session* const namesake = comparison.newest_namesake()) {
    const bool is_named = comparison.names_another_source(*namesake);
    if (is_history && configuration.empty() && (is_named || comparison.overlaps_in_time(*namesake))) {
      configuration = comparison.unused_configuration(is_named ? import_detail(file[0].session, source_key) : path);
      file.back().findings.push_back(source_is_separated("", path, configuration));
    } else if (is_history || is_named) {
      file.back().findings.push_back(source_is_joined("", path));
    }
  }
  for (Record& record : file) {
    std::string& details = record.session.details;
    details = with_import_detail(details, history_file_key, id);
    if (!configuration.empty()) details = with_configuration(details, configuration);
  }
}

}  // namespace harness
