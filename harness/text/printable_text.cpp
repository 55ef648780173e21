#include "harness/text/printable_text.h"

#include <fmt/format.h>
#include <unistd.h>

#include "harness/text/bidi_control.h"
#include "harness/text/file_text.h"
#include "harness/text/text.h"
#include "harness/text/utf8.h"

namespace harness {
namespace {

// Matches C0, DEL and C1, the line and paragraph separators, and bidirectional controls.
bool needs_escaping(char32_t code) {
  return code < 0x20 || (code >= 0x7F && code < 0xA0) || code == 0x2028 || code == 0x2029 || is_bidi_control(code);
}

// CI runners obey these commands anywhere in a line: GitHub's "##[error]", Azure's "##vso[task.complete]",
// "##teamcity[...]".
bool starts_with_ci_command(std::string_view text) {
  if (!text.starts_with("##")) return false;
  const std::size_t end = text.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ", 2);
  return end != std::string_view::npos && text[end] == '[';
}

std::string escaped(std::string_view text, std::string_view allowed) {
  std::string out;
  out.reserve(text.size());
  bool begins_line = true;  // CI runners skip leading spaces
  while (!text.empty()) {
    const Character c = first_character(text);
    // GitHub reads ::command:: at the beginning of a line.
    if (!FileTextScope::is_active() && ((begins_line && text.starts_with("::")) || starts_with_ci_command(text))) {
      out += text[0] == ':' ? "\\:" : "#\\";
    } else if (c.code < 0x80 && allowed.find(char(c.code)) != std::string_view::npos) {
      out += char(c.code);
    } else if (c.code == '\n') {
      out += ' ';
    } else if (needs_escaping(c.code)) {
      out += c.code < 0x100 ? fmt::format("\\x{:02x}", unsigned(c.code)) : fmt::format("\\u{:04x}", unsigned(c.code));
    } else {
      out += c.code == 0xFFFD ? std::string_view("\uFFFD") : text.substr(0, c.bytes);
    }
    begins_line = c.code == '\n' || (begins_line && (c.code == ' ' || c.code == '\t'));
    text.remove_prefix(c.bytes);
  }
  return out;
}

}  // namespace

std::string visible(std::string_view text) { return escaped(text, ""); }
std::string visible_name(std::string_view name) { return visible(name.substr(0, name.find_last_not_of(' ') + 1)); }
std::string visible_lines(std::string_view text) { return escaped(text, "\n\t"); }

std::string finding_line(const Finding& f) {
  const std::string line = fmt::format("{}  {}{}{}\n", f.code, visible_name(f.subject), f.subject.empty() ? "" : ": ",
                                       visible_lines(f.text));
  if (isatty(STDOUT_FILENO) == 0 || line.find('\n') + 1 != line.size()) return line;  // programs read whole lines
  const std::string indent(6, ' ');
  std::string out;
  for (const std::string& part : wrapped(line.substr(0, line.size() - 1), screen_width() - indent.size()))
    out += (out.empty() ? "" : indent) + part + "\n";
  return out;
}

}  // namespace harness
