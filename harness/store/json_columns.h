// Writes and reads the columns that hold JSON. Unlike field_json.h, this header is quick to compile.
#pragma once

#include <string>

namespace harness {

// Both exist for ComparisonOutcome, and for the types of IsJsonColumn in fields.h.
template <class Value>
std::string json_column(const Value& value);
// Leaves `into` as it is if the text isn't JSON.
template <class Value>
void read_json_column(const std::string& text, Value& into);

}  // namespace harness
