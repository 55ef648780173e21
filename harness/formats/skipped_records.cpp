#include "harness/formats/skipped_records.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "harness/formats/format.h"
#include "harness/model/notices.h"

namespace harness {
namespace {

constexpr std::size_t max_listed_records = 20;

}  // namespace

void SkippedRecords::attempt(const std::string& where, const std::function<void()>& read) {
  try {
    read();
  } catch (const BadFormat& error) {
    add(error.what());
  } catch (const nlohmann::json::exception&) {
    add(where + "a member is of the wrong type");
  }
}

void SkippedRecords::tell(Record& record, bool has_results) const {
  if (reasons_.empty()) return;
  if (!has_results) throw BadFormat(reasons_[0]);
  for (std::size_t i = 0; i < std::min(reasons_.size(), max_listed_records); ++i)
    record.findings.push_back(notices::not_imported("", reasons_[i]));
  if (reasons_.size() > max_listed_records)
    record.findings.push_back(notices::more_not_imported("", reasons_.size() - max_listed_records));
}

}  // namespace harness
