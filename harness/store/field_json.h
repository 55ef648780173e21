// Converts the structs of fields.h to JSON objects, and back.
#pragma once

#include <cmath>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <ranges>
#include <string>

#include "harness/store/fields.h"

namespace harness {

template <class Value>
nlohmann::json fields_to_json(const Value& value) {
  using nlohmann::json;
  if constexpr (HasFields<Value>) {
    json out;
    fields(value, [&](FieldName name, const auto& member) { out[name.key] = fields_to_json(member); });
    return out;
  } else if constexpr (requires { value.has_value(); }) {
    return value ? fields_to_json(*value) : json(nullptr);
  } else if constexpr (requires { value.text(); }) {
    return value.text();
  } else if constexpr (std::same_as<Value, double>) {  // JSON has no word for infinity and NaN.
    if (std::isfinite(value)) return value;
    return std::isnan(value) ? "NaN" : value > 0 ? "Infinity" : "-Infinity";
  } else if constexpr (std::ranges::range<Value> && !std::same_as<Value, std::string>) {
    json out = json::array();
    for (const auto& element : value) out.push_back(fields_to_json(element));
    return out;
  } else {
    return value;
  }
}

// Anybody may have written the JSON, so a member keeps its value if its key is missing, or has another type.
template <class Value>
void fields_from_json(const nlohmann::json& from, Value& into) {
  if constexpr (HasFields<Value>) {
    fields(into, [&](FieldName name, auto& member) {
      if (from.contains(name.key)) fields_from_json(from[name.key], member);
    });
  } else if constexpr (requires { into.has_value(); }) {
    if (!from.is_null()) fields_from_json(from, into.emplace());
  } else if constexpr (requires { into.text(); }) {
    if (const auto word = from.is_string() ? Value::find(from.get<std::string>()) : std::nullopt) into = *word;
  } else if constexpr (std::same_as<Value, std::string>) {
    if (from.is_string()) from.get_to(into);
  } else if constexpr (std::ranges::range<Value>) {
    if (!from.is_array()) return;
    into.clear();
    for (const nlohmann::json& element : from) fields_from_json(element, into.emplace_back());
  } else if constexpr (std::same_as<Value, bool>) {
    if (from.is_boolean()) from.get_to(into);
  } else if constexpr (std::same_as<Value, double>) {
    if (from.is_number()) from.get_to(into);
    if (from.is_string()) into = std::strtod(from.get<std::string>().c_str(), nullptr);  // "Infinity" or "NaN"
  } else if (from.is_number_integer()) {
    from.get_to(into);
  }
}

}  // namespace harness
