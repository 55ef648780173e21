#include "harness/formats/settings_in_names.h"

#include <algorithm>

#include "harness/model/notices.h"

namespace harness {
namespace {

// Returns whether another result has a different value for the setting, or lacks it.
bool setting_varies(const std::set<Settings>& all, const std::string& setting, const std::string& value) {
  return std::any_of(all.begin(), all.end(), [&](const Settings& other) {
    const auto found = other.find(setting);
    return found == other.end() || found->second != value;
  });
}

}  // namespace

std::string SettingsOfNames::full_name(const std::string& benchmark, const Settings& settings) const {
  std::string name = benchmark;
  for (const auto& [setting, value] : settings) {
    if (setting_varies(seen_.at(benchmark), setting, value)) name += "/" + setting + "=" + value;
  }
  return name;
}

std::vector<Finding> SettingsOfNames::findings() const {
  std::vector<Finding> found;
  for (const auto& [benchmark, all] : seen_) {
    std::set<std::string> reported;
    for (const Settings& settings : all) {
      for (const auto& [setting, value] : settings) {
        if (setting_varies(all, setting, value) && reported.insert(setting).second)
          found.push_back(notices::settings_in_name(benchmark, setting));
      }
    }
  }
  return found;
}

}  // namespace harness
