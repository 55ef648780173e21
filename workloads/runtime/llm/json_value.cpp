#include "workloads/runtime/llm/json_value.h"

#include <cmath>
#include <nlohmann/json.hpp>
#include <stdexcept>

namespace workloads::agents {
namespace {

using nlohmann::json;
constexpr std::size_t max_excerpt_bytes = 80;

const json& as_json(const void* value) { return *static_cast<const json*>(value); }

template <class Number>
bool read_integer(const json& value, Number& result) {
  if (value.is_number_unsigned()) {
    const auto number = value.get<std::uint64_t>();
    result = Number(number);
    return std::in_range<Number>(number);
  }
  if (value.is_number_integer()) {
    const auto number = value.get<std::int64_t>();
    result = Number(number);
    return std::in_range<Number>(number);
  }
  // Some models write 3.0 for 3.
  constexpr double max_exact_integer = 9e15;
  const double number = value.is_number() ? value.get<double>() : 0.5;
  if (number != std::floor(number) || std::abs(number) > max_exact_integer ||
      (std::is_unsigned_v<Number> && number < 0))
    return false;
  result = Number(number);
  return true;
}

}  // namespace

JsonValue JsonValue::parse(std::string_view text) {
  try {
    const auto document = std::make_shared<const json>(json::parse(text));
    return {document, document.get()};
  } catch (const json::parse_error& e) {
    throw std::invalid_argument("not JSON: byte " + std::to_string(e.byte) + " of '" +
                                std::string(text.substr(0, max_excerpt_bytes)) + "'");
  }
}

bool JsonValue::read(bool& to) const {
  if (!as_json(value_).is_boolean()) return false;
  to = as_json(value_).get<bool>();
  return true;
}
bool JsonValue::read(std::int64_t& to) const { return read_integer(as_json(value_), to); }
bool JsonValue::read(std::uint64_t& to) const { return read_integer(as_json(value_), to); }
bool JsonValue::read(double& to) const {
  if (!as_json(value_).is_number()) return false;
  to = as_json(value_).get<double>();
  return true;
}
bool JsonValue::read(std::string& to) const {
  if (!as_json(value_).is_string()) return false;
  to = as_json(value_).get_ref<const std::string&>();
  return true;
}

bool JsonValue::is_null() const { return as_json(value_).is_null(); }
bool JsonValue::is_list() const { return as_json(value_).is_array(); }
bool JsonValue::is_object() const { return as_json(value_).is_object(); }
std::size_t JsonValue::size() const { return as_json(value_).size(); }
JsonValue JsonValue::at(std::size_t index) const { return {document_, &as_json(value_).at(index)}; }

std::optional<JsonValue> JsonValue::member(const char* name) const {
  const auto found = as_json(value_).find(name);
  if (found == as_json(value_).end()) return std::nullopt;
  return JsonValue(document_, &*found);
}

std::vector<std::string> JsonValue::names() const {
  std::vector<std::string> names;
  for (const auto& member : as_json(value_).items()) names.push_back(member.key());
  return names;
}

std::string JsonValue::text() const {
  std::string text = as_json(value_).dump(-1, ' ', true, json::error_handler_t::replace);
  if (text.size() > max_excerpt_bytes) text.replace(max_excerpt_bytes, std::string::npos, "...");
  return text;
}

void append_quoted(std::string& to, const std::string& text) {
  to += json(text).dump(-1, ' ', false, json::error_handler_t::replace);
}

void append_number(std::string& to, double number) { to += json(number).dump(); }

}  // namespace workloads::agents
