// Reads JSON of other tools. Large arrays are passed on element by element, so that they needn't fit into the memory.
// Errors name the line or the record.
#pragma once

#include <functional>
#include <iosfwd>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

namespace harness {

using nlohmann::json;

// How many bytes at the beginning of a file are enough to recognise its format.
inline constexpr std::size_t sniffed_bytes = 4096;

// Whether the text begins with `first` ('{' or '['), and its first bytes contain all these words, in any order.
bool looks_like(const std::string& text, char first, std::initializer_list<std::string_view> words);

// Throws BadFormat with line and column if the text isn't JSON.
json parse_json(std::string_view text);

// Like parse_json(), but calls `record(number from 1, element)` for each element of the top-level member `list`, or of
// the top-level array if `list` is "", and leaves that list out of the result. Throws BadFormat, and whatever `record`
// throws.
json parse_records(const std::string& text, const std::string& list,
                   const std::function<void(std::size_t, json&)>& record);
json parse_records(std::istream& text, const std::string& list, const std::function<void(std::size_t, json&)>& record);

// Return a member, or throw BadFormat("wants ..."), which begins with `where`.
const json& member(const json& object, const char* key, std::string_view where);
std::string text_of(const json& object, const char* key, const std::string& where);
double number_of(const json& value, const std::string& where);                       // finite
std::string name_of(const json& object, const char* key, const std::string& where);  // not empty

// Formats a document for another tool. It may be printed in a CI job, so the "##" of a command such as "##[error]" is
// written with an escape sequence of JSON.
std::string exported_json(const json& document);

// "record 3 ('name'): ", the name shortened and printable.
std::string at_record(std::size_t number, const std::string& name);

}  // namespace harness
