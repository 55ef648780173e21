#include "harness/languages/java/java_hash.h"

#include <map>
#include <set>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>

#include "harness/support/archive.h"
#include "harness/support/hash_text.h"
#include "harness/support/lower_case.h"

namespace harness {
namespace {

// Copies a class file without its line numbers (The Java Virtual Machine Specification, chapter 4). Throws
// std::out_of_range if it's truncated, or has a kind of constant from a later version of Java.
class LineNumberStripper {
 public:
  explicit LineNumberStripper(std::string_view bytes) : rest_(bytes) {
    copy(8);  // magic number and version
    copy_constants();
    copy(6);                                // flags, this class and its superclass
    copy(2 * copy_number(2));               // interfaces
    for (int list = 0; list < 2; ++list) {  // fields, then methods
      for (std::size_t remaining = copy_number(2); remaining > 0; --remaining) {
        copy(6);
        copy_attributes(false);
      }
    }
    text += rest_;
  }

  std::string text;

 private:
  std::string_view consume(std::size_t size) {
    const std::string_view taken = rest_.substr(0, size);
    rest_ = rest_.substr(size);
    return taken;
  }
  std::string_view copy(std::size_t size) {
    const std::string_view taken = consume(size);
    text += taken;
    return taken;
  }
  static std::size_t big_endian(std::string_view bytes) {
    std::size_t value = 0;
    for (const char byte : bytes) value = value << 8 | static_cast<unsigned char>(byte);
    return value;
  }
  std::size_t copy_number(std::size_t size) { return big_endian(copy(size)); }

  void copy_constants() {
    constexpr std::size_t utf8 = 1, long_tag = 5, double_tag = 6;
    static const std::map<std::size_t, std::size_t> sizes = {{3, 4},  {4, 4},  {5, 8},  {6, 8},  {7, 2},  {8, 2},
                                                             {9, 4},  {10, 4}, {11, 4}, {12, 4}, {15, 3}, {16, 2},
                                                             {17, 4}, {18, 4}, {19, 2}, {20, 2}};  // by tag
    for (std::size_t index = 1, count = copy_number(2); index < count; ++index) {
      const std::size_t tag = copy_number(1);
      const std::string_view value = copy(tag == utf8 ? copy_number(2) : sizes.at(tag));
      if (tag == utf8) names_[index] = value;
      if (tag == long_tag || tag == double_tag) ++index;  // These occupy two slots in the constant pool.
    }
  }

  void copy_attributes(bool is_inside_code) {
    for (std::size_t remaining = copy_number(2); remaining > 0; --remaining) {
      const std::string_view name = names_.at(copy_number(2));
      const std::size_t size = big_endian(consume(4));
      if (name == "LineNumberTable") {
        consume(size);
      } else if (name == "Code" && !is_inside_code) {
        copy(4);  // the sizes of the stack and of the local variables
        copy(copy_number(4));
        copy(8 * copy_number(2));  // exception handlers
        copy_attributes(true);
      } else {
        copy(size);
      }
    }
  }

  std::string_view rest_;
  std::map<std::size_t, std::string_view> names_;
};

std::string attributes_in_effect(const std::string& manifest) {
  static const std::set<std::string> in_effect = {
      "add-exports",          "add-opens",  "agent-class",   "automatic-module-name", "boot-class-path", "class-path",
      "enable-native-access", "main-class", "multi-release", "launcher-agent-class",  "premain-class",   "sealed"};
  std::string kept;
  bool is_kept = false;
  std::istringstream lines(manifest);
  for (std::string line; std::getline(lines, line);) {
    // A line that begins with a space continues the one before it.
    if (!line.starts_with(' ')) is_kept = in_effect.contains(lower_case(line.substr(0, line.find(':'))));
    if (is_kept) kept += line + '\n';
  }
  return kept;
}

// Nested jars are hashed verbatim.
std::string hash_of_part(std::string_view path, const std::string& content) {
  if (path.ends_with("META-INF/MANIFEST.MF")) return hash_text(attributes_in_effect(content));
  try {
    if (path.ends_with(".class")) return hash_text(LineNumberStripper(content).text);
  } catch (const std::out_of_range&) {
    // A class that can't be parsed is hashed verbatim.
  }
  return hash_text(content);
}

}  // namespace

std::string java_hash(std::string_view path, const std::string& content) {
  if (!path.ends_with(".jar")) return hash_of_part(path, content);
  constexpr std::size_t max_file_bytes = 256 << 20;
  std::map<std::string, std::string> hashes;
  const bool is_read =
      read_archive(content, max_file_bytes, [&](const std::string& name, const std::string& entry_content) {
        if (!name.starts_with("META-INF/maven/")) hashes[name] += hash_of_part(name, entry_content);
      });
  std::string all;
  for (const auto& [name, hash] : hashes) all.append(name).append("\n").append(hash).append("\n");
  return hash_text(is_read ? all : content);
}

}  // namespace harness
