// A template for findings; notices.h lists them. A notice has a code, a format string and an urgency. Calling it with a
// subject and values creates a finding, which also stores the values by name:
//
//   inline constexpr Notice<double> warmer{"W120", "one version measured {:.1f} times as long", {"ratio"}};
//   findings.push_back(warmer("parse", 2.5));
#pragma once

#include <fmt/format.h>

#include <array>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

#include "harness/model/model.h"

namespace harness {

using NoticeValue = std::variant<std::int64_t, double, std::string>;

// Returns the values as a JSON object.
std::string facts_json(std::initializer_list<std::pair<std::string_view, NoticeValue>> values);

template <class... Values>
struct Notice {
  std::string_view code;
  fmt::format_string<const Values&...> text;  // checked at compile time
  std::array<std::string_view, sizeof...(Values)> names = {};
  Urgency urgency = Urgency::note;

  Finding operator()(const std::string& subject, const Values&... values) const {
    return with_values(subject, std::index_sequence_for<Values...>(), values...);
  }

 private:
  template <class Value>
  static NoticeValue to_notice_value(const Value& value) {
    if constexpr (std::is_integral_v<Value>) return std::int64_t(value);
    if constexpr (!std::is_integral_v<Value>) return value;
  }
  template <std::size_t... at>
  Finding with_values(const std::string& subject, std::index_sequence<at...>, const Values&... values) const {
    return {std::string(code), subject, fmt::format(text, values...), urgency,
            facts_json({std::pair<std::string_view, NoticeValue>(names[at], to_notice_value(values))...})};
  }
};

}  // namespace harness
