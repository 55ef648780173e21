// Lays out tables for a terminal: they fit its width, and omit columns that carry no information.
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <numeric>

#include "harness/text/log_detection.h"
#include "harness/text/text.h"

namespace harness {
namespace {

using Row = std::vector<std::string>;

constexpr std::size_t gap = 2;
constexpr std::size_t min_wrapped_column_width = 36;  // narrower text is hard to read, so it moves to lines of its own
constexpr std::size_t min_name_width = 10;
const std::string indent(4, ' ');

std::string blanks(std::size_t n) { return std::string(n, ' '); }

// A suite's output may contain line breaks and control characters, but a cell is one line of plain text.
std::string one_line(const std::string& cell) {
  const std::string text = visible_cell(cell);
  return text.substr(0, text.find_last_not_of(' ') + 1);
}

bool is_informative(const Column& column, const std::vector<Row>& rows, std::size_t c, bool is_short_of_space) {
  const auto is_empty = [&](const Row& row) { return row[c].empty(); };
  const auto equals_first = [&](const Row& row) { return row[c] == rows[0][c]; };
  if (rows.empty()) return true;
  if (std::all_of(rows.begin(), rows.end(), is_empty)) return false;
  return !column.may_go || (rows.size() == 1 && !is_short_of_space) ||
         !std::all_of(rows.begin(), rows.end(), equals_first);
}

// Computes the width of each column, and whether the last one needs lines of its own.
class TableLayout {
 public:
  TableLayout(const std::vector<Column>& columns, const std::vector<Row>& rows, std::size_t max_width)
      : max_width_(max_width) {
    for (const bool is_short_of_space : {false, true}) {
      select_columns(columns, rows, is_short_of_space);
      if (total_width() > max_width_) layout_wrapped_column(rows);
      if (total_width() <= max_width_ || rows.size() != 1) break;
    }
    if (total_width() > max_width_) shrink_name_columns();
  }

  std::string titles() const {
    Row row(source_columns_.empty() ? 0 : source_columns_.back() + 1);
    for (std::size_t c = 0; c < columns_.size(); ++c) row[source_columns_[c]] = columns_[c].title;
    if (wraps_last_column_ && widths_.back() == 0) row[source_columns_.back()].clear();
    return line(row);
  }

  // Formats a row as one line if it fits. Otherwise, it breaks after a long name, and wraps a long note.
  std::string line(const Row& row) const {
    std::string out, current;
    std::size_t at = 0;  // the position at which the next column begins
    for (std::size_t c = 0; c < columns_.size(); ++c) {
      const std::string cell = one_line(row[source_columns_[c]]);
      const std::size_t cell_width = width(cell);
      if (c + 1 == columns_.size() && wraps_last_column_) {
        append_wrapped_text(out, current, cell, at);
        break;
      }
      const std::size_t space = widths_[c] > cell_width ? widths_[c] - cell_width : 0;
      current += columns_[c].right ? blanks(space) + cell : cell + blanks(space);
      at += widths_[c] + gap;
      if (cell_width > widths_[c] && c + 1 < columns_.size()) {
        out += current + "\n";
        current = blanks(at);
      } else {
        current += blanks(gap);
      }
    }
    return out + finish_line(current);
  }

 private:
  void select_columns(const std::vector<Column>& columns, const std::vector<Row>& rows, bool is_short_of_space) {
    source_columns_.clear();
    columns_.clear();
    widths_.clear();
    wraps_last_column_ = false;
    for (std::size_t c = 0; c < columns.size(); ++c) {
      if (!is_informative(columns[c], rows, c, is_short_of_space)) continue;
      source_columns_.push_back(c);
      columns_.push_back(columns[c]);
      std::size_t widest = width(columns[c].title);
      for (const Row& row : rows) widest = std::max(widest, width(one_line(row[c])));
      widths_.push_back(widest);
    }
  }

  std::size_t total_width() const {
    const std::size_t content_width = std::accumulate(widths_.begin(), widths_.end(), std::size_t{0});
    const std::size_t inline_columns = widths_.size() - (wraps_last_column_ && widths_.back() == 0 ? 1 : 0);
    return widths_.empty() ? 0 : content_width + gap * (inline_columns - 1);
  }

  // Wraps the text of the last column, either next to the other columns or below them.
  void layout_wrapped_column(const std::vector<Row>& rows) {
    if (columns_.size() < 2 || columns_.back().right) return;
    wraps_last_column_ = true;
    std::size_t min_width = min_wrapped_column_width;  // a name in the text is never broken
    for (const Row& row : rows) {
      for (const std::string& word : wrapped(one_line(row[source_columns_.back()]), 1))
        min_width = std::max(min_width, width(word));
    }
    const std::size_t other_columns_width = total_width() - widths_.back();
    widths_.back() = other_columns_width + min_width <= max_width_ ? max_width_ - other_columns_width : 0;
  }

  // Names are never truncated, because people copy them. line() breaks the row after a name that doesn't fit.
  void shrink_name_columns() {
    while (total_width() > max_width_) {
      std::size_t widest = columns_.size();
      for (std::size_t c = 0; c < columns_.size(); ++c) {
        const bool is_name = !columns_[c].right && !(wraps_last_column_ && c + 1 == columns_.size());
        if (is_name && widths_[c] > min_name_width && (widest == columns_.size() || widths_[c] > widths_[widest]))
          widest = c;
      }
      if (widest == columns_.size()) return;
      widths_[widest] -= std::min(widths_[widest] - min_name_width, total_width() - max_width_);
    }
  }

  void append_wrapped_text(std::string& out, std::string& current, const std::string& text, std::size_t at) const {
    const bool is_inline = widths_.back() > 0;
    const std::string line_prefix = is_inline ? blanks(at) : indent;
    if (!is_inline && !text.empty()) {
      out += finish_line(current);
      current = line_prefix;
    }
    bool is_first = true;
    for (const std::string& part : wrapped(text, max_width_ - line_prefix.size())) {
      if (!is_first) {
        out += finish_line(current);
        current = line_prefix;
      }
      current += part;
      is_first = false;
    }
  }

  static std::string finish_line(const std::string& line) {
    return line.substr(0, line.find_last_not_of(' ') + 1) + "\n";
  }

  std::size_t max_width_;
  std::vector<std::size_t> source_columns_;  // the caller's index of each visible column
  std::vector<Column> columns_;
  std::vector<std::size_t> widths_;
  bool wraps_last_column_ = false;
};

}  // namespace

std::size_t screen_width() {
  constexpr std::size_t default_width = 80, min_width = 60, log_width = 160;
  const char* const columns = std::getenv("COLUMNS");
  const long configured_width = columns == nullptr ? 0 : std::strtol(columns, nullptr, 10);
  if (configured_width <= 0 && is_output_a_log()) return log_width;
  winsize size = {};
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0)
    return std::max<std::size_t>(size.ws_col, min_width);
  return configured_width > 0 ? std::max(std::size_t(configured_width), min_width) : default_width;
}

std::vector<std::string> wrapped(const std::string& text, std::size_t max_width) {
  std::vector<std::string> lines;
  std::string line;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find(' ', at), text.size());
    const std::string word = text.substr(at, end - at);
    at = end + 1;
    // GitHub would obey a line that begins with "::".
    const bool may_begin_line = !word.empty() && !word.starts_with("::");
    if (!line.empty() && may_begin_line && width(line) + 1 + width(word) > max_width) {
      lines.push_back(line);
      line.clear();
    }
    line += (line.empty() ? "" : " ") + word;
  }
  if (!line.empty()) lines.push_back(line);
  return lines;
}

std::string table(const std::vector<Column>& columns, const std::vector<Row>& rows, std::size_t max_width) {
  const TableLayout layout(columns, rows, max_width);
  std::string out = layout.titles();
  for (const Row& row : rows) out += layout.line(row);
  return out;
}

std::string table(const std::vector<Column>& columns, const std::vector<Row>& rows) {
  return table(columns, rows, screen_width());
}

}  // namespace harness
