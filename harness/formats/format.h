// Reads and writes files of other tools, and our own. Each format is one file in this folder, which registers itself
// with IMPORT or EXPORT. Readers return sessions as the database has them, in base units. If a file has an error, they
// return nothing, and throw an error that names the line or record.
#pragma once

#include <functional>
#include <iosfwd>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "harness/model/model.h"
#include "harness/support/bad_format.h"

namespace harness {

struct Input {
  std::string path;  // as the user typed it; a folder if the format consists of one
  std::string text;  // "" for a folder
};

struct ImportFormat {
  std::string name, what;
  // Whether the file's beginning and name look like this format.
  std::function<bool(const Input&)> fits;
  // Throws BadFormat. The sessions have only what's in the file; the caller fills in the rest.
  std::function<std::vector<Record>(const Input&)> read;
  // Reads files of any size. `fits` only gets their beginning. Formats without this refuse files above most_file_mib
  // (limits.h).
  std::function<std::vector<Record>(std::istream&)> read_large = {};
  bool is_last_resort = false;  // Files of other formats may fit it, too.
};

// For files that can be written one session at a time, because a database can be larger than the memory.
struct Pieces {
  std::string begin, between, end;
  std::function<std::string(const Record&)> one;
};

struct ExportFormat {
  std::string name, what;
  std::function<std::string(const std::vector<Record>&)> write;
  std::optional<Pieces> pieces = {};
};
std::string joined(const Pieces& pieces, const std::vector<Record>& records);

// All formats of this program, sorted by name.
const std::vector<ImportFormat>& import_formats();
const std::vector<ExportFormat>& export_formats();
const ExportFormat& export_format(const std::string& name);  // throws BadFormat with a list of all formats

// Reads a file, pipe or folder in the format `name`, or if that's "", in the only one that fits. Returns at least one
// record with a launch or verdict, or throws BadFormat.
std::vector<Record> read_records(const std::string& path, const std::string& name);

struct ImportRegistration {
  explicit ImportRegistration(ImportFormat format);
};
struct ExportRegistration {
  explicit ExportRegistration(ExportFormat format);
};

}  // namespace harness

#define IMPORT static const ::harness::ImportRegistration import_registration
#define EXPORT static const ::harness::ExportRegistration export_registration
