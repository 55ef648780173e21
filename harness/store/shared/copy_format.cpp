#include "harness/store/shared/copy_format.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <charconv>
#include <cstring>
#include <iterator>
#include <vector>

#include "harness/support/error.h"
#include "harness/text/utf8.h"

namespace harness {
namespace {

using Type = SharedColumn::Type;

template <class Number>
Number parse_copy_number(const char*& cursor, const char* end) {
  Number value{};
  const auto [rest, error] = std::from_chars(cursor, end, value);
  if (error != std::errc())
    throw Error(Exit::store, fmt::format("the server sent '{}' where a number belongs", cursor));
  cursor = rest;
  return value;
}

// Parses a PostgreSQL array such as {1.5,2e-09}.
std::vector<double> parse_double_array(const char* cell) {
  const char* const end = cell + std::strlen(cell);
  std::vector<double> values;
  for (const char* at = cell + 1; at < end && *at != '}'; at += *at == ',')
    values.push_back(parse_copy_number<double>(at, end));
  return values;
}

}  // namespace

std::string sanitise_utf8(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const Character c = first_character(text);
    if (c.code == 0 || c.code == 0xFFFD) {
      out += "\xEF\xBF\xBD";
    } else {
      out += text.substr(0, c.bytes);
    }
    text.remove_prefix(c.bytes);
  }
  return out;
}

void append_text(std::string& line, std::string_view text) {
  for (const char c : text) {
    switch (c) {
      case '\\':
        line += "\\\\";
        break;
      case '\t':
        line += "\\t";
        break;
      case '\n':
        line += "\\n";
        break;
      case '\r':
        line += "\\r";
        break;
      default:
        line += c;
    }
  }
}

void append_cell(std::string& line, Type type, const SQLite::Column& value) {
  if (value.isNull()) {
    line += "\\N";
    return;
  }
  const auto out = std::back_inserter(line);
  switch (type) {
    case Type::integer:
      fmt::format_to(out, "{}", value.getInt64());
      break;
    case Type::real:
      fmt::format_to(out, "{}", value.getDouble());
      break;
    case Type::text:
      append_text(line, sanitise_utf8(value.getString()));
      break;
    case Type::values:
      fmt::format_to(out, "{{{}}}", fmt::join(doubles(value), ","));
      break;
  }
}

void bind_cell(SQLite::Statement& statement, int index, Type type, const char* cell) {
  if (cell == nullptr) {
    statement.bind(index);
    return;
  }
  const char* at = cell;
  const char* const end = cell + std::strlen(cell);
  switch (type) {
    case Type::integer:
      statement.bind(index, parse_copy_number<std::int64_t>(at, end));
      break;
    case Type::real:
      statement.bind(index, parse_copy_number<double>(at, end));
      break;
    case Type::text:
      statement.bind(index, std::string(cell));
      break;
    case Type::values: {
      const std::vector<double> values = parse_double_array(cell);
      statement.bind(index, values.data(), int(values.size() * sizeof(double)));
      break;
    }
  }
}

}  // namespace harness
