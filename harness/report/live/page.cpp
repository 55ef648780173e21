#include "harness/report/live/page.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "harness/store/liveness.h"
#include "harness/support/whole_file.h"

namespace live {

nlohmann::json read_agent_status(const std::string& path) {
  const std::optional<std::string> text = harness::whole_file(path);
  if (!text) {
    return {{"missing", fmt::format("No running agents: {} is not there. A program writes it if it has a StatusFile "
                                    "(workloads/runtime/monitor/status_file.h).",
                                    path)}};
  }
  nlohmann::json status = nlohmann::json::parse(*text, nullptr, false);
  if (!status.is_object() || status.value("schema", nlohmann::json()) != 1 || !status["written_ns"].is_number() ||
      !status["every_s"].is_number())
    return {{"missing", fmt::format("{} has no status of running agents that this version can read.", path)}};
  // Allow for some delay, because a busy machine may write the file late.
  const double age_s = double(harness::now_ns() - status["written_ns"].get<std::int64_t>()) / 1e9;
  const double max_age_s = std::max(3.0, 4 * status["every_s"].get<double>());
  status["silent_s"] = age_s > max_age_s ? age_s : 0.0;
  return status;
}

nlohmann::json read_sibling_statuses(const std::string& path) {
  const std::filesystem::path main_file(path);
  const std::string prefix = main_file.stem().string() + "-";
  const std::filesystem::path folder = main_file.has_parent_path() ? main_file.parent_path() : ".";
  std::vector<std::filesystem::path> files;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(folder, ignored)) {
    const std::string name = entry.path().filename().string();
    if (name.rfind(prefix, 0) == 0 && entry.path().extension() == main_file.extension()) files.push_back(entry.path());
  }
  std::sort(files.begin(), files.end());
  nlohmann::json others = nlohmann::json::array();
  for (const std::filesystem::path& file : files) {
    nlohmann::json status = read_agent_status(file.string());
    if (!status.contains("missing") && status.value("state", "") == "running" && status["silent_s"] == 0.0)
      others.push_back(std::move(status));
  }
  return others;
}

}  // namespace live
