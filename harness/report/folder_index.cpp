#include "harness/report/folder_index.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <optional>

#include "harness/report/json_helpers.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"

namespace page {
namespace {

namespace fs = std::filesystem;
using harness::number_of;
using harness::visible;

std::string html_unescaped(std::string text) {
  static constexpr std::pair<std::string_view, char> entities[] = {{"&#34;", '"'}, {"&quot;", '"'}, {"&#39;", '\''},
                                                                   {"&lt;", '<'},  {"&gt;", '>'},   {"&amp;", '&'}};
  std::string out;
  for (std::size_t i = 0; i < text.size();) {
    const auto found = std::find_if(std::begin(entities), std::end(entities), [&](const auto& entity) {
      return text.compare(i, entity.first.size(), entity.first) == 0;
    });
    out += found == std::end(entities) ? text[i] : found->second;
    i += found == std::end(entities) ? 1 : found->first.size();
  }
  return out;
}

constexpr std::string_view tag_start = "<meta name=\"swarmperf\" content=\"";

std::string start_of_page(const fs::path& file) {
  constexpr std::size_t max_bytes = 200'000;  // the metadata comes before the styles
  std::string text(max_bytes, '\0');
  std::ifstream in(file, std::ios::binary);
  in.read(text.data(), std::streamsize(max_bytes));
  text.resize(std::size_t(std::max<std::streamsize>(0, in.gcount())));
  return text;
}

// Reads the metadata of a report. Returns nothing if the file isn't a report.
std::optional<json> read_report_metadata(const fs::path& file) {
  const std::string text = start_of_page(file);
  const std::size_t at = text.find(tag_start);
  if (at == std::string::npos) return std::nullopt;
  const std::size_t from = at + tag_start.size(), to = std::min(text.find('"', from), text.size());
  json entry = json::parse(html_unescaped(text.substr(from, to - from)), nullptr, false);
  return entry.is_object() ? std::optional(std::move(entry)) : std::nullopt;
}

// The files are untrusted, so any value may be missing or have another type.
std::string string_field(const json& entry, const char* key) {
  const json value = entry.value(key, json());
  return value.is_string() ? value.get<std::string>() : value.is_number_integer() ? value.dump() : "";
}
std::int64_t integer_field(const json& entry, const char* key) {
  const json value = entry.value(key, json());
  return value.is_number_integer() ? value.get<std::int64_t>() : 0;
}

// Percent-encodes a relative path, because %, ? and # are special in a URL.
std::string relative_url(const fs::path& file) {
  std::string out;
  for (const char c : file.generic_string()) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_url_safe = (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z') ||
                             (byte >= '0' && byte <= '9') ||
                             std::string_view("/-_.~").find(c) != std::string_view::npos;
    out += is_url_safe ? std::string(1, c) : fmt::format("%{:02X}", byte);
  }
  return out;
}

json row_of(const json& entry, const fs::path& file, std::uintmax_t bytes) {
  std::string verdict_counts, tone;
  json counts = entry.value("counts", json());
  if (!counts.is_object()) counts = json::object();
  for (const auto& [word, count] : counts.items()) {
    if (!count.is_number_integer()) continue;
    verdict_counts += fmt::format("{}{} {}", verdict_counts.empty() ? "" : ", ", count.dump(), word);
    if (word == "slower" || word == "failed") tone = worse;
  }
  const std::int64_t started_ns = integer_field(entry, "started_ns"), benchmarks = integer_field(entry, "benchmarks");
  const std::string head = string_field(entry, "head"), base = string_field(entry, "base"),
                    state = string_field(entry, "state");
  return json::array({cell(started_ns == 0 ? "unknown" : trend::day_text(started_ns), double(started_ns)),
                      cell((head.empty() ? file.generic_string() : head) + (base.empty() ? "" : " against " + base), {},
                           "", relative_url(file)),
                      visible(string_field(entry, "kind") + " #" + string_field(entry, "session") +
                              (state.empty() || state == "done" ? "" : ", " + state)),
                      cell(verdict_counts, {}, tone), cell(std::to_string(benchmarks), double(benchmarks)),
                      visible(string_field(entry, "machine")),
                      cell(std::to_string(std::max<std::uintmax_t>(1, bytes / 1024)), double(bytes))});
}

}  // namespace

bool is_foreign_file(const fs::path& file) {
  std::error_code missing;
  const bool has_content = fs::is_regular_file(file, missing) && !fs::is_empty(file, missing);
  return has_content && start_of_page(file).find(tag_start) == std::string::npos;
}

json index_of(const fs::path& folder) {
  std::vector<std::pair<std::int64_t, json>> rows;
  std::size_t other_files = 0;
  std::error_code ignored;
  std::vector<fs::path> files;
  for (const auto& entry :
       fs::recursive_directory_iterator(folder, fs::directory_options::skip_permission_denied, ignored)) {
    if (entry.path().extension() == ".html" && entry.path() != folder / index_name && entry.is_regular_file(ignored))
      files.push_back(entry.path());
  }
  std::sort(files.begin(), files.end());
  for (const fs::path& file : files) {
    if (const std::optional<json> entry = read_report_metadata(file)) {
      rows.emplace_back(-integer_field(*entry, "started_ns"),
                        row_of(*entry, fs::relative(file, folder), fs::file_size(file, ignored)));
    } else {
      ++other_files;
    }
  }
  std::stable_sort(rows.begin(), rows.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  json page = {{"schema", 1},
               {"tool", SWARMPERF_VERSION},
               {"kind", "index"},
               {"title", "Reports"},
               {"kicker", json::array({"swarmperf"})},
               {"headline", json::array({pair("Reports", "")})},
               {"grounds", json::array()},
               {"repository", ""},
               {"served", false},
               {"entry", json::array()}};  // the index isn't a report itself
  page["grounds"].push_back(
      rows.empty() ? "No report is in this folder yet: `swarmperf report --out FOLDER/name.html` writes one."
                   : number_of(rows.size(), "report") + " in this folder, newest first.");
  if (other_files > 0)
    page["grounds"].push_back(fmt::format("{} in this folder {}.", number_of(other_files, "HTML file"),
                                          other_files == 1 ? "isn't a report" : "aren't reports"));
  Table table{.id = "reports",
              .title = "Reports",
              .columns = {{"Measured", "text"},
                          {"Report", "name"},
                          {"Kind", "text"},
                          {"Found", "text"},
                          {"Benchmarks", "number"},
                          {"Machine", "text"},
                          {"KiB", "number"}}};
  for (auto& [when, row] : rows) table.rows.push_back(std::move(row));
  add_table(page, std::move(table), "ls");
  return page;
}

}  // namespace page
