#include "harness/store/json_columns.h"

#include "harness/store/field_json.h"

namespace harness {

template <class Value>
std::string json_column(const Value& value) {
  return fields_to_json(value).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

template <class Value>
void read_json_column(const std::string& text, Value& into) {
  if (const nlohmann::json parsed = nlohmann::json::parse(text, nullptr, false); parsed.is_structured())
    fields_from_json(parsed, into);
}

template std::string json_column(const ComparisonOutcome&);
template void read_json_column(const std::string&, ComparisonOutcome&);
template std::string json_column(const std::vector<Remark>&);
template void read_json_column(const std::string&, std::vector<Remark>&);
template std::string json_column(const std::vector<OtherMetric>&);
template void read_json_column(const std::string&, std::vector<OtherMetric>&);
template std::string json_column(const std::optional<Cause>&);
template void read_json_column(const std::string&, std::optional<Cause>&);
template std::string json_column(const std::optional<AllocationChange>&);
template void read_json_column(const std::string&, std::optional<AllocationChange>&);

}  // namespace harness
