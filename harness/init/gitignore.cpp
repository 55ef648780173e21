#include "harness/init/gitignore.h"

#include <algorithm>
#include <sstream>

namespace setup {
namespace {

std::string bare(std::string line) {
  line.erase(line.find_last_not_of(" /\r") + 1);
  return line.starts_with('/') ? line.substr(1) : line;
}

}  // namespace

std::vector<std::string> lines_lacking(const std::string& text, const std::vector<std::string>& wanted) {
  std::vector<std::string> there, lacking;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) there.push_back(bare(line));
  for (const std::string& line : wanted) {
    if (std::find(there.begin(), there.end(), bare(line)) != there.end()) continue;
    lacking.push_back(line);
    there.push_back(bare(line));
  }
  return lacking;
}

std::string with_lines(std::string text, const std::vector<std::string>& lines) {
  if (!text.empty() && !text.ends_with('\n')) text += "\n";
  for (const std::string& line : lines) text += line + "\n";
  return text;
}

std::vector<std::string> take_out(std::string& text, const std::vector<std::string>& lines) {
  std::vector<std::string> taken;
  bool is_own = false;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t length = std::min(text.find('\n', begin), text.size() - 1) + 1 - begin;
    std::string line = text.substr(begin, length);
    line.erase(line.find_last_not_of("\r\n") + 1);
    is_own = is_own || line == first_own_line;
    if (is_own && std::find(lines.begin(), lines.end(), line) != lines.end()) {
      taken.push_back(line);
      text.erase(begin, length);
    } else {
      begin += length;
    }
  }
  return taken;
}

}  // namespace setup
