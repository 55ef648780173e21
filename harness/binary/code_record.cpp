#include "harness/binary/code_record.h"

#include <filesystem>
#include <fstream>
#include <stdexcept>

#include "harness/support/whole_file.h"

namespace harness {
namespace {

constexpr std::string_view code_record_header = "code 2";

}  // namespace

void write_code(const CodeRecord& record, const std::string& executable) {
  std::ofstream out(executable + code_ending, std::ios::binary);
  out << code_record_header << '\n'
      << record.obstacle << '\n'
      << record.link_flags << '\n'
      << record.libraries.size() << '\n';
  for (const auto& [path, hash] : record.libraries) out << path << '\n' << hash << '\n';
  out << record.graph.text();
  out.close();
  // A truncated record could hide a changed function. Without a record, everything is measured.
  std::error_code ignored;
  if (!out) std::filesystem::remove(executable + code_ending, ignored);
}

std::optional<CodeRecord> read_code(const std::string& executable) {
  const auto text = whole_file(executable + code_ending);
  if (!text) return std::nullopt;
  std::string_view rest = *text;
  const auto next_line = [&] {
    const std::size_t end = rest.find('\n');
    if (end == std::string_view::npos) throw std::runtime_error("the record of its code is damaged");
    const std::string found(rest.substr(0, end));
    rest.remove_prefix(end + 1);
    return found;
  };
  if (next_line() != code_record_header) return std::nullopt;  // another version of the format
  CodeRecord record;
  record.obstacle = next_line();
  record.link_flags = next_line();
  for (std::size_t count = std::stoul(next_line()); count > 0; --count) {
    const std::string path = next_line();
    record.libraries[path] = next_line();
  }
  record.graph = CodeGraph::read(rest);
  return record;
}

}  // namespace harness
