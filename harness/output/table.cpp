// Tables for a terminal: they fit its width, and leave out what says nothing.
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <numeric>

#include "harness/output/log_output.h"
#include "harness/output/text.h"

namespace harness {
namespace {

using Row = std::vector<std::string>;

constexpr std::size_t gap = 2;
constexpr std::size_t least_prose = 36;  // narrower text is hard to read: it gets lines of its own
constexpr std::size_t least_name = 10;
const std::string indent(4, ' ');

std::string blanks(std::size_t n) { return std::string(n, ' '); }

// What a suite says may have lines and act on a terminal; a cell is one line of text.
std::string one_line(const std::string& cell) {
  const std::string text = visible_cell(cell);
  return text.substr(0, text.find_last_not_of(' ') + 1);
}

bool says_something(const Column& column, const std::vector<Row>& rows, std::size_t c, bool is_tight) {
  const auto is_empty = [&](const Row& row) { return row[c].empty(); };
  const auto is_first = [&](const Row& row) { return row[c] == rows[0][c]; };
  if (rows.empty()) return true;
  if (std::all_of(rows.begin(), rows.end(), is_empty)) return false;
  return !column.may_go || (rows.size() == 1 && !is_tight) || !std::all_of(rows.begin(), rows.end(), is_first);
}

// A table that is laid out: how wide each column is, and whether the last one has lines of its own.
class TableLayout {
 public:
  TableLayout(const std::vector<Column>& columns, const std::vector<Row>& rows, std::size_t room) : room_(room) {
    for (const bool is_tight : {false, true}) {
      take(columns, rows, is_tight);
      if (total() > room_) place_prose(rows);
      if (total() <= room_ || rows.size() != 1) break;
    }
    if (total() > room_) narrow_names();
  }

  std::string titles() const {
    Row row(from_.empty() ? 0 : from_.back() + 1);
    for (std::size_t c = 0; c < columns_.size(); ++c) row[from_[c]] = columns_[c].title;
    if (has_prose_ && widths_.back() == 0) row[from_.back()].clear();
    return line(row);
  }

  // One line, unless it does not fit: then a long name is followed by a line break, and so is a long remark.
  std::string line(const Row& row) const {
    std::string out, now;
    std::size_t at = 0;  // where the next column begins
    for (std::size_t c = 0; c < columns_.size(); ++c) {
      const std::string cell = one_line(row[from_[c]]);
      const std::size_t own = width(cell);
      if (c + 1 == columns_.size() && has_prose_) {
        add_prose(out, now, cell, at);
        break;
      }
      const std::size_t space = widths_[c] > own ? widths_[c] - own : 0;
      now += columns_[c].right ? blanks(space) + cell : cell + blanks(space);
      at += widths_[c] + gap;
      if (own > widths_[c] && c + 1 < columns_.size()) {
        out += now + "\n";
        now = blanks(at);
      } else {
        now += blanks(gap);
      }
    }
    return out + end_of(now);
  }

 private:
  void take(const std::vector<Column>& columns, const std::vector<Row>& rows, bool is_tight) {
    from_.clear();
    columns_.clear();
    widths_.clear();
    has_prose_ = false;
    for (std::size_t c = 0; c < columns.size(); ++c) {
      if (!says_something(columns[c], rows, c, is_tight)) continue;
      from_.push_back(c);
      columns_.push_back(columns[c]);
      std::size_t widest = width(columns[c].title);
      for (const Row& row : rows) widest = std::max(widest, width(one_line(row[c])));
      widths_.push_back(widest);
    }
  }

  std::size_t total() const {
    const std::size_t inside = std::accumulate(widths_.begin(), widths_.end(), std::size_t{0});
    const std::size_t beside = widths_.size() - (has_prose_ && widths_.back() == 0 ? 1 : 0);
    return widths_.empty() ? 0 : inside + gap * (beside - 1);
  }

  // Text at the end of a row is broken into lines, beside the other columns or below them.
  void place_prose(const std::vector<Row>& rows) {
    if (columns_.size() < 2 || columns_.back().right) return;
    has_prose_ = true;
    std::size_t least = least_prose;  // a name in the text is not broken either
    for (const Row& row : rows) {
      for (const std::string& word : wrapped(one_line(row[from_.back()]), 1)) least = std::max(least, width(word));
    }
    const std::size_t others = total() - widths_.back();
    widths_.back() = others + least <= room_ ? room_ - others : 0;
  }

  // Names are never cut: they are to be copied.
  void narrow_names() {
    while (total() > room_) {
      std::size_t widest = columns_.size();
      for (std::size_t c = 0; c < columns_.size(); ++c) {
        const bool is_name = !columns_[c].right && !(has_prose_ && c + 1 == columns_.size());
        if (is_name && widths_[c] > least_name && (widest == columns_.size() || widths_[c] > widths_[widest]))
          widest = c;
      }
      if (widest == columns_.size()) return;
      widths_[widest] -= std::min(widths_[widest] - least_name, total() - room_);
    }
  }

  void add_prose(std::string& out, std::string& now, const std::string& text, std::size_t at) const {
    const bool is_beside = widths_.back() > 0;
    const std::string before = is_beside ? blanks(at) : indent;
    if (!is_beside && !text.empty()) {
      out += end_of(now);
      now = before;
    }
    bool is_first = true;
    for (const std::string& part : wrapped(text, room_ - before.size())) {
      if (!is_first) {
        out += end_of(now);
        now = before;
      }
      now += part;
      is_first = false;
    }
  }

  static std::string end_of(const std::string& line) { return line.substr(0, line.find_last_not_of(' ') + 1) + "\n"; }

  std::size_t room_;
  std::vector<std::size_t> from_;  // which column of the caller each of ours is
  std::vector<Column> columns_;
  std::vector<std::size_t> widths_;
  bool has_prose_ = false;
};

}  // namespace

std::size_t screen_width() {
  constexpr std::size_t usual = 80, least = 60, in_log = 160;
  const char* const columns = std::getenv("COLUMNS");
  const long given = columns == nullptr ? 0 : std::strtol(columns, nullptr, 10);
  if (given <= 0 && is_output_a_log()) return in_log;
  winsize size = {};
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0) return std::max<std::size_t>(size.ws_col, least);
  return given > 0 ? std::max(std::size_t(given), least) : usual;
}

std::vector<std::string> wrapped(const std::string& text, std::size_t room) {
  std::vector<std::string> lines;
  std::string line;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find(' ', at), text.size());
    const std::string word = text.substr(at, end - at);
    at = end + 1;
    if (!line.empty() && width(line) + 1 + width(word) > room) {
      lines.push_back(line);
      line.clear();
    }
    line += (line.empty() ? "" : " ") + word;
  }
  if (!line.empty()) lines.push_back(line);
  return lines;
}

std::string table(const std::vector<Column>& columns, const std::vector<Row>& rows, std::size_t room) {
  const TableLayout layout(columns, rows, room);
  std::string out = layout.titles();
  for (const Row& row : rows) out += layout.line(row);
  return out;
}

std::string table(const std::vector<Column>& columns, const std::vector<Row>& rows) {
  return table(columns, rows, screen_width());
}

}  // namespace harness
