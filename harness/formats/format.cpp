#include "harness/formats/format.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <new>
#include <nlohmann/json.hpp>

#include "harness/formats/input_file.h"
#include "harness/formats/json_records.h"
#include "harness/formats/limits.h"
#include "harness/formats/lookalike_names.h"
#include "harness/formats/unsupported_exports.h"
#include "harness/model/notices.h"

namespace harness {
namespace {

template <class Format>
std::vector<Format>& all() {
  static std::vector<Format> formats;
  return formats;
}

template <class Format>
void add(Format format) {
  auto& formats = all<Format>();
  formats.push_back(std::move(format));
  std::sort(formats.begin(), formats.end(), [](const Format& a, const Format& b) { return a.name < b.name; });
}

template <class Format>
std::string names(const std::vector<Format>& formats) {
  std::string text;
  for (const Format& format : formats) text += (text.empty() ? "" : ", ") + format.name;
  return text;
}

bool is_large(const std::string& path) {
  std::error_code none;
  const auto size = std::filesystem::file_size(path, none);
  return !none && size > most_file_mib << 20;
}

// Of a file that is too large to be held as a text; nothing where its format cannot be read otherwise.
std::optional<std::vector<Record>> read_large(const std::string& path, const std::string& name) {
  std::ifstream file(path, std::ios::binary);
  Input beginning{path, std::string(sniffed_bytes, '\0')};
  file.read(beginning.text.data(), std::streamsize(beginning.text.size()));
  beginning.text.resize(std::size_t(file.gcount()));
  for (const ImportFormat& format : import_formats()) {
    if (!format.read_large || (name.empty() ? !format.fits(beginning) : format.name != name)) continue;
    file.clear();
    file.seekg(0);
    return format.read_large(file);
  }
  return std::nullopt;
}

const ImportFormat& chosen(const Input& input, const std::string& name) {
  std::vector<const ImportFormat*> fitting;
  for (const ImportFormat& format : import_formats()) {
    if (name.empty() ? !format.is_last_resort && format.fits(input) : format.name == name) fitting.push_back(&format);
  }
  const std::string known = names(import_formats());
  if (fitting.empty() && !name.empty())
    throw BadFormat(fmt::format("'{}' is not a known format; choose one of {}", name, known));
  const std::string advice = fitting.empty() ? export_format_advice(input.text) : "";
  if (!advice.empty()) throw BadFormat(advice);
  for (const ImportFormat& format : import_formats()) {
    if (fitting.empty() && format.is_last_resort && format.fits(input)) return format;
  }
  if (fitting.empty())
    throw BadFormat("the format was not recognised; name it with swarmperf import --format: " + known);
  if (fitting.size() > 1) {
    throw BadFormat(
        fmt::format("the format is ambiguous; use --format {} or --format {}", fitting[0]->name, fitting[1]->name));
  }
  return *fitting[0];
}

}  // namespace

const std::vector<ImportFormat>& import_formats() { return all<ImportFormat>(); }
const std::vector<ExportFormat>& export_formats() { return all<ExportFormat>(); }
ImportRegistration::ImportRegistration(ImportFormat format) { add(std::move(format)); }
ExportRegistration::ExportRegistration(ExportFormat format) { add(std::move(format)); }

std::string joined(const Pieces& pieces, const std::vector<Record>& records) {
  std::string text = pieces.begin;
  for (std::size_t i = 0; i < records.size(); ++i) text += (i == 0 ? "" : pieces.between) + pieces.one(records[i]);
  return text + pieces.end;
}

const ExportFormat& export_format(const std::string& name) {
  for (const ExportFormat& format : export_formats()) {
    if (format.name == name) return format;
  }
  throw BadFormat(fmt::format("'{}' is not a known format; choose one of {}", name, names(export_formats())));
}

std::vector<Record> read_records(const std::string& path, const std::string& name) try {
  if (is_large(path)) {
    if (auto records = read_large(path, name)) {
      check_names(*records);
      return std::move(*records);
    }
  }
  Input input{path, ""};
  bool is_converted = false;
  std::error_code none;
  if (!std::filesystem::is_directory(path, none)) {
    DecodedText decoded = read_input_file(path);
    input.text = std::move(decoded.text);
    is_converted = decoded.was_windows_1252;
    if (input.text.find_first_not_of(" \t\r\n") == std::string::npos) throw BadFormat("the file is empty");
    check_nesting(input.text);
  }
  const ImportFormat& format = chosen(input, name);
  std::vector<Record> records;
  try {
    records = format.read(input);
  } catch (const nlohmann::json::exception&) {
    throw BadFormat("the file is not " + format.what + ": a member has the wrong type");
  }
  if (is_converted && !records.empty()) records[0].findings.push_back(notices::not_in_utf8(""));
  check_names(records);
  if (!records.empty() && records[0].session.uuid.empty()) warn_about_lookalike_names(records);
  const bool anything = std::any_of(records.begin(), records.end(), [](const Record& record) {
    return !record.launches.empty() || !record.verdicts.empty();
  });
  if (!anything) throw BadFormat("the file contains no measurements");
  for (Record& record : records) {
    if (!record.session.uuid.empty()) continue;  // a session of our own
    nlohmann::json details = nlohmann::json::parse(record.session.details);
    details.update({{"file", path}, {"format", format.name}});
    record.session.details = details.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  }
  return records;
} catch (const std::bad_alloc&) {
  throw BadFormat("memory ran out; split the file, or allow swarmperf more memory");
}

}  // namespace harness
