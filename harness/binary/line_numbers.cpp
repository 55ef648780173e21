#include "harness/binary/line_numbers.h"

#include <xxhash.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <cstring>
#include <filesystem>
#include <optional>
#include <sstream>
#include <system_error>

#include "harness/support/whole_file.h"

namespace harness {
namespace {

constexpr std::size_t max_setup_bytes = 48;    // bytes of argument setup before a call: a few instructions
constexpr std::size_t max_macro_lines = 4;     // A macro call that spans more lines counts as changed.
constexpr std::size_t line_field_offset = 16;  // in a C++ or Rust source location; the column follows the line
constexpr std::size_t source_location_size = 24;

// Matches calls such as "LOG(", "CHECK_EQ (" and "assert(".
bool has_macro_call(std::string_view text) {
  std::string word;
  for (const char c : text) {
    if (std::isalnum(static_cast<unsigned char>(c)) || c == '_') {
      word += c;
    } else if (c == '(') {
      const bool is_upper_case = word.size() >= 3 && std::none_of(word.begin(), word.end(), [](char each) {
                                   return std::islower(static_cast<unsigned char>(each));
                                 });
      if (is_upper_case || word == "assert") return true;
      word.clear();
    } else if (c != ' ') {
      word.clear();
    }
  }
  return false;
}

bool has_function_call(std::string_view text) { return text.find('(') != std::string_view::npos; }

std::uint32_t read_uint32(std::string_view bytes, std::size_t at) {
  std::uint32_t number = 0;
  std::memcpy(&number, bytes.data() + at, sizeof number);
  return number;
}

// Returns the length of the first instruction if it only loads a register other than %rdx, and doesn't read %rdx.
// Otherwise, it returns 0.
std::size_t other_argument_load_length(std::string_view code) {
  constexpr unsigned rdx = 2, rsp = 4, rbp = 5;
  if (code.size() < 3) return 0;
  const auto byte = [&](std::size_t at) { return unsigned(static_cast<unsigned char>(code[at])); };
  if (byte(0) >= 0xb8 && byte(0) <= 0xbf) return byte(0) == 0xb8 + rdx ? 0 : 5;  // mov $number, %register
  const unsigned mode = byte(2) >> 6, first = byte(2) >> 3 & 7, second = byte(2) & 7;
  const bool uses_rdx = (first == rdx && (byte(0) & 4) == 0) || (second == rdx && (byte(0) & 1) == 0);
  if ((byte(0) & 0xfa) != 0x48 || uses_rdx) return 0;
  if (byte(1) == 0x89) return mode == 3 ? 3 : 0;  // mov %register, %register
  if (byte(1) != 0x8d || mode == 3) return 0;     // Only lea remains.
  if (second == rsp && (code.size() < 4 || byte(3) != 0x24)) return 0;
  return (second == rsp ? 4U : 3U) + (mode == 1 ? 1U : mode == 2 || second == rbp ? 4U : 0U);
}

struct ThirdArgument {
  std::uint32_t value;
  std::size_t offset;  // offset of the four bytes that contain the value
};

// Returns the number that the instruction at `at` sets as the third argument of the call, if nothing else uses it.
std::optional<ThirdArgument> x86_third_argument(std::string_view code, std::size_t at, std::size_t call) {
  if (code[at] != '\xba') return std::nullopt;  // mov $number, %edx
  std::size_t next = at + 5;
  while (next < call) {
    const std::size_t length = other_argument_load_length(code.substr(next));
    if (length == 0) return std::nullopt;
    next += length;
  }
  if (next != call) return std::nullopt;
  return ThirdArgument{read_uint32(code, at + 1), at + 1};
}

// Whether an arm64 instruction is one that compilers put before a call, and neither reads nor writes x2.
bool leaves_x2_alone(std::uint32_t instruction) {
  const auto matches = [&](std::uint32_t mask, std::uint32_t bits) { return (instruction & mask) == bits; };
  const auto is_not_x2 = [&](int first_bit) { return (instruction >> first_bit & 31) != 2; };
  if (matches(0xffffffff, 0xd503233f)) return true;  // paciasp
  if (matches(0x1f000000, 0x10000000) || matches(0x1f800000, 0x12800000))
    return is_not_x2(0);                                                      // adr, adrp; mov of a number
  if (matches(0x3f800000, 0x11000000)) return is_not_x2(0) && is_not_x2(5);   // add or sub of a number
  if (matches(0x7fe0ffe0, 0x2a0003e0)) return is_not_x2(0) && is_not_x2(16);  // mov of a register
  return matches(0xfe400000, 0xa8000000) && is_not_x2(0) && is_not_x2(5) && is_not_x2(10);  // stp
}

// The arm64 version of x86_third_argument(). Here, the number is a bit field of the instruction.
std::optional<ThirdArgument> arm64_third_argument(std::string_view code, std::size_t at, std::size_t call) {
  if ((call - at) % 4 != 0) return std::nullopt;
  const std::uint32_t instruction = read_uint32(code, at);
  if ((instruction & 0xffe0001f) != 0x52800002) return std::nullopt;  // mov w2, #number
  for (std::size_t next = at + 4; next < call; next += 4) {
    if (!leaves_x2_alone(read_uint32(code, next))) return std::nullopt;
  }
  return ThirdArgument{instruction >> 5 & 0xffff, at};
}

void write_text_hash(std::string& bytes, std::size_t at, std::string_view text) {
  const auto hash = std::uint32_t(XXH3_64bits(text.data(), text.size()));
  std::memcpy(bytes.data() + at, &hash, sizeof hash);
}

}  // namespace

const std::vector<std::string>& SourceLines::lines_of(const std::string& path) {
  const auto [file, is_new] = files_.try_emplace(path);
  if (is_new) {
    std::error_code ignored;
    std::filesystem::path folder = folder_;
    while (!std::filesystem::exists(folder / path, ignored) && folder.has_relative_path())
      folder = folder.parent_path();
    std::istringstream text(whole_file(folder / path).value_or(""));
    for (std::string line; std::getline(text, line);) file->second.push_back(line);
  }
  return file->second;
}

std::string_view SourceLines::asking(const std::string& path, std::uint32_t line,
                                     bool (*needs_line_number)(std::string_view)) {
  const std::vector<std::string>& all = lines_of(path);
  if (line == 0 || line > all.size()) return {};
  const std::size_t first = line > max_macro_lines ? line - max_macro_lines : 0;
  return std::any_of(all.begin() + std::ptrdiff_t(first), all.begin() + line, needs_line_number)
             ? std::string_view(all[line - 1])
             : std::string_view();
}

std::string_view SourceLines::asking_by_macro(const std::string& path, std::uint32_t line) {
  return asking(path, line, has_macro_call);
}
std::string_view SourceLines::asking_by_call(const std::string& path, std::uint32_t line) {
  return asking(path, line, has_function_call);
}

bool SourceLines::has_place(const std::string& path, std::uint32_t line, std::uint32_t column) {
  const std::vector<std::string>& all = lines_of(path);
  if (line == 0 || line > all.size() || column == 0 || column > all[line - 1].size()) return false;
  return std::isspace(static_cast<unsigned char>(all[line - 1][column - 1])) == 0;
}

bool takes_line_number(std::string_view symbol) {
  const bool is_logger = symbol.starts_with("_ZN6google") || symbol.starts_with("_ZN4absl");
  const bool is_message_constructor =
      symbol.find("LogMessage") != std::string_view::npos &&
      (symbol.find("C1EPKci") != std::string_view::npos);  // (const char* file, int line, ...)
  return symbol == "__assert_fail" || (is_logger && is_message_constructor);
}

std::string code_without_lines(std::string_view code, const std::vector<PathReference>& paths, SourceLines& lines,
                               const std::vector<std::uint64_t>& calls, std::uint16_t machine) {
  const auto third_argument = machine == EM_AARCH64 ? arm64_third_argument : x86_third_argument;
  std::string normalised(code);
  for (const std::uint64_t call : calls) {
    for (const PathReference& reference : paths) {
      if (reference.offset > call || reference.offset + max_setup_bytes < call) continue;
      for (std::size_t at = call > max_setup_bytes ? call - max_setup_bytes : 0; at < call; ++at) {
        const std::optional<ThirdArgument> line = third_argument(code, at, call);
        if (!line) continue;
        const std::string_view text = lines.asking_by_macro(reference.path, line->value);
        if (!text.empty()) write_text_hash(normalised, line->offset, text);
      }
    }
  }
  return normalised;
}

std::string data_without_lines(std::string_view data, const std::vector<PathReference>& paths, SourceLines& lines) {
  std::string normalised(data);
  for (const PathReference& reference : paths) {
    const std::size_t at = reference.offset + line_field_offset;
    if (reference.offset + source_location_size > data.size()) continue;
    if (reference.path.ends_with(rust_ending)) {
      const bool is_location = lines.has_place(reference.path, read_uint32(data, at), read_uint32(data, at + 4));
      if (is_location)
        std::fill_n(normalised.begin() + std::ptrdiff_t(at), source_location_size - line_field_offset, '\0');
      continue;
    }
    const std::string_view text = lines.asking_by_call(reference.path, read_uint32(data, at));
    // The project's own tables may look like a source location, but their "column" won't fit the line.
    if (!text.empty() && lines.has_place(reference.path, read_uint32(data, at), read_uint32(data, at + 4)))
      write_text_hash(normalised, at, text);
  }
  return normalised;
}

}  // namespace harness
