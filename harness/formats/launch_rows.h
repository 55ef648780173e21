// Launches written as rows of named fields, the one form in which anybody can hand us samples of their own: csv and
// launches (JSON) differ in how a row is spelled, and in nothing else. docs/formats.md lists the fields.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/formats/csv_table.h"
#include "harness/model/model.h"

namespace harness {

// The names of all fields, in the order in which they are written.
const std::vector<std::string>& launch_fields();

class LaunchRows {
 public:
  // `place` is what a row is called where one is refused: "line", "record". `separator` parted the fields, if any did.
  LaunchRows(const std::string& path, const char* place, char separator = ',');
  ~LaunchRows();

  // The first row names the fields, each further one holds them. Show it all rows before you hand over the first one:
  // how a number is meant depends on the others.
  void see(const CsvRow& row);
  // The value of a row as a number with a point, or as it stands there if it's none. Throws BadFormat.
  std::string value_of(const CsvRow& row) const;
  // Throws BadFormat.
  void take(const CsvRow& row);
  Record done();

 private:
  class Rows;
  std::unique_ptr<Rows> rows_;
};

}  // namespace harness
