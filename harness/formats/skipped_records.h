// Collects the records that an importer skips. A bad record doesn't stop the import: the rest of the file is read,
// and a finding names what was skipped, and why.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/model/model.h"

namespace harness {

class SkippedRecords {
 public:
  // Calls `read`, which either reads a whole record or throws BadFormat. `where` is the location that prefixes the
  // message if a JSON member has the wrong type.
  void attempt(const std::string& where, const std::function<void()>& read);
  // `what` begins with the location in the file, like the message of BadFormat.
  void add(const std::string& what) { reasons_.push_back(what); }

  // Adds the findings to the record. If nothing could be read, throws BadFormat with the first reason instead.
  void tell(Record& record, bool has_results) const;

 private:
  std::vector<std::string> reasons_;
};

}  // namespace harness
