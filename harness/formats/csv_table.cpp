#include "harness/formats/csv_table.h"

#include <fmt/format.h>
#include <utf8.h>

#include <algorithm>

#include "harness/formats/format.h"
#include "harness/formats/limits.h"

namespace harness {
namespace {

[[noreturn]] void refuse(std::size_t line, const char* what) {
  throw BadFormat(fmt::format("line {}: {}", line, what));
}

// Bytes of a first line "sep=;" with its end.
std::size_t named_separator(std::string_view text) {
  const std::string_view first = text.substr(0, text.find('\n'));
  const bool is_named = (first.starts_with("sep=") || first.starts_with("SEP=")) && first.size() >= 5 &&
                        (first.size() == 5 || first.substr(5) == "\r");
  return is_named ? std::min(first.size() + 1, text.size()) : 0;
}

// Whether a spreadsheet, or text_of_cell, would take it for more than text.
bool acts(std::string_view text) {
  const std::size_t first = text.find_first_not_of('\'');
  return first != std::string_view::npos && std::string_view("=+-@\t\r").find(text[first]) != std::string_view::npos;
}

constexpr std::size_t most_lines_above = 20;

char separator_of(std::string_view line) {
  for (const char candidate : {',', ';', '\t'}) {
    if (line.find(candidate) != std::string_view::npos) return candidate;
  }
  return ',';
}

std::string column_name(std::string_view field) {
  std::string name;
  for (const char c : field) {
    if (c != '"' && c != ' ') name += c >= 'A' && c <= 'Z' ? char(c + 32) : c;
  }
  return name;
}

bool has_all(std::string_view line, char separator, const std::vector<std::string>& columns) {
  std::vector<std::string> names;
  for (std::size_t at = 0; at <= line.size();) {
    const std::size_t end = std::min(line.find(separator, at), line.size());
    names.push_back(column_name(line.substr(at, end - at)));
    at = end + 1;
  }
  return std::all_of(columns.begin(), columns.end(), [&](const std::string& column) {
    return std::find(names.begin(), names.end(), column) != names.end();
  });
}

}  // namespace

CsvStart csv_start(std::string_view text, const std::vector<std::string>& columns) {
  const std::size_t begin = named_separator(text);
  const auto start_at = [&](std::size_t at, std::size_t line) {
    const std::string_view first = text.substr(at, text.find_first_of("\r\n", at) - at);
    const char separator = begin > 0 ? text[4] : separator_of(first);
    return CsvStart{at, line, separator, has_all(first, separator, columns)};
  };
  const CsvStart first = start_at(begin, begin > 0 ? 2 : 1);
  CsvStart start = first;
  while (!start.has_columns && start.line < first.line + most_lines_above) {
    const std::size_t end = text.find('\n', start.at);
    if (end == std::string_view::npos) return first;
    start = start_at(end + 1, start.line + 1);
  }
  return start.has_columns ? start : first;
}

void read_csv(std::string_view text, const CsvStart& start, const std::function<void(const CsvRow&)>& row) {
  const char separator = start.separator;
  std::size_t line = start.line;
  for (std::size_t at = start.at; at < text.size();) {
    CsvRow current;
    current.line = line;
    for (bool row_open = true; row_open;) {
      std::string field;
      if (at < text.size() && text[at] == '"') {
        ++at;
        while (true) {
          if (at >= text.size()) refuse(current.line, "a quoted field has no closing quote");
          if (text[at] == '"' && at + 1 < text.size() && text[at + 1] == '"') {
            ++at;
          } else if (text[at] == '"') {
            ++at;
            break;
          }
          if (text[at] == '\n') ++line;
          field += text[at++];
        }
        if (at < text.size() && text[at] != separator && text[at] != '\n' && text[at] != '\r')
          refuse(line, "there is text after a closing quote; double a quote that belongs to the field");
      } else {
        const std::size_t begin = at;
        while (at < text.size() && text[at] != separator && text[at] != '\n' && text[at] != '\r') ++at;
        field = text.substr(begin, at - begin);
        field.erase(0, field.find_first_not_of(' '));  // typed around it; what belongs to the field is quoted
        field.erase(field.find_last_not_of(' ') + 1);
      }
      if (!utf8::is_valid(field)) refuse(line, "the text is not valid UTF-8; convert the file to UTF-8");
      current.fields.push_back(std::move(field));
      if (at < text.size() && text[at] == separator) {
        if (current.fields.size() == most_columns)
          refuse(line, fmt::format("more than {} columns", most_columns).c_str());
        ++at;
        if (at == text.size()) current.fields.emplace_back();
        row_open = at < text.size();
        continue;
      }
      if (at < text.size() && text[at] == '\r') ++at;
      if (at < text.size() && text[at] == '\n') ++at, ++line;
      row_open = false;
    }
    const bool blank = std::all_of(current.fields.begin(), current.fields.end(), [](const std::string& field) {
      return field.find_first_not_of(' ') == std::string::npos;
    });
    if (!blank) row(current);
  }
}

std::string text_cell(const std::string& text) { return csv_field(acts(text) ? "'" + text : text); }

std::string text_of_cell(const std::string& cell) {
  return cell.starts_with('\'') && acts(cell) ? cell.substr(1) : cell;
}

std::string csv_field(const std::string& text) {
  if (text.find_first_of(",;\t\"\r\n") == std::string::npos && !text.starts_with(' ') && !text.ends_with(' '))
    return text;
  std::string out = "\"";
  for (const char c : text) out += c == '"' ? std::string("\"\"") : std::string(1, c);
  return out + "\"";
}

}  // namespace harness
