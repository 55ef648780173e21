#include "harness/process/errors/terminal_text.h"

#include <algorithm>
#include <charconv>
#include <utility>

namespace harness {
namespace {

class TerminalOutputParser {
 public:
  explicit TerminalOutputParser(std::string_view output) : rest_(output) {}

  std::vector<std::string> read() && {
    while (!rest_.empty()) {
      const char c = take();
      if (c == '\x1b') {
        read_escape();
      } else if (c == '\n' || c == '\r' || c == '\f' || c == '\v') {
        end_line();
      } else if (c == '\b') {
        move_left(1);
      } else if (c == '\t' || static_cast<unsigned char>(c) >= ' ') {
        line_ += c;
      }
    }
    end_line();
    return std::move(lines_);
  }

 private:
  static bool is_utf8_continuation(char c) { return (static_cast<unsigned char>(c) & 0xC0) == 0x80; }

  char take() {
    const char c = rest_.front();
    rest_.remove_prefix(1);
    return c;
  }

  std::string_view take_range(char low, char high) {
    std::size_t size = 0;
    while (size < rest_.size() && rest_[size] >= low && rest_[size] <= high) ++size;
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }

  // Returns 0 if the sequence was cut off, so that it doesn't swallow the end of its line.
  char take_final_byte() { return !rest_.empty() && rest_.front() >= '0' && rest_.front() <= '~' ? take() : '\0'; }

  void read_escape() {
    const bool selects_character_set = !take_range(' ', '/').empty();  // as in ESC ( B, which tput sgr0 writes
    const char kind = take_final_byte();
    if (selects_character_set) return;
    if (kind == '[') {
      read_control_sequence();
    } else if (is_one_of(kind, "]P^_X")) {  // a title, a link or the like; BEL or ESC \ ends it
      rest_.remove_prefix(std::min(rest_.find_first_of("\a\x1b\n"), rest_.size()));
    } else if (kind == '7') {
      save_cursor();
    } else if (kind == '8') {
      restore_cursor();
    } else if (is_one_of(kind, "DEMc")) {
      end_line();
    }
  }

  void read_control_sequence() {
    const std::string_view parameters = take_range(' ', '?');
    std::size_t number = 0;
    std::from_chars(parameters.data(), parameters.data() + parameters.size(), number);
    const std::size_t count = std::clamp<std::size_t>(number, 1, max_columns);
    const char action = take_final_byte();
    if (action == 'C') {
      line_.append(count, ' ');
    } else if (action == 'D') {
      count >= line_.size() ? end_line() : move_left(count);
    } else if (action == 'G' && count > 1) {
      move_to_column(count - 1);
    } else if (action == 's') {
      save_cursor();
    } else if (action == 'u') {
      restore_cursor();
    } else if (is_one_of(action, "ABEFGHdf") || (is_one_of(action, "JK") && number > 0)) {
      end_line();
    }
  }

  static bool is_one_of(char c, std::string_view characters) { return characters.find(c) != std::string_view::npos; }

  void move_left(std::size_t columns) {
    for (; columns > 0 && !line_.empty(); line_.pop_back()) columns -= is_utf8_continuation(line_.back()) ? 0U : 1U;
  }

  void move_to_column(std::size_t column) {
    std::size_t size = 0;
    for (; size < line_.size() && (column > 0 || is_utf8_continuation(line_[size])); ++size)
      column -= is_utf8_continuation(line_[size]) ? 0U : 1U;
    line_.resize(size);
    line_.append(column, ' ');
  }

  void save_cursor() { saved_line_ = line_.substr(0, max_columns); }
  void restore_cursor() {
    end_line();
    line_ = saved_line_;
  }

  void end_line() {
    if (line_.find_first_not_of(" \t") != std::string::npos) lines_.push_back(std::move(line_));
    line_.clear();
  }

  static constexpr std::size_t max_columns = 1000;  // so that a short sequence can't make a huge line

  std::string_view rest_;
  std::string line_, saved_line_;
  std::vector<std::string> lines_;
};

}  // namespace

std::vector<std::string> drawn_lines(std::string_view output) { return TerminalOutputParser(output).read(); }

std::string final_line(std::string_view line) {
  std::vector<std::string> states = drawn_lines(line);
  return states.empty() ? "" : std::move(states.back());
}

std::string final_text(std::string_view output) {
  std::string text;
  text.reserve(output.size() + 1);
  while (!output.empty()) {
    const std::size_t end = std::min(output.find('\n'), output.size());
    text += final_line(output.substr(0, end));
    text += '\n';
    output.remove_prefix(std::min(end + 1, output.size()));
  }
  return text;
}

}  // namespace harness
