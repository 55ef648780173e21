#include "harness/languages/rust/adapters/cargo_program.h"

#include <algorithm>
#include <cctype>

#include "harness/languages/rust/cargo_variables.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

// Returns the digits and dots that start at `begin`.
std::string version_at(const std::string& text, std::size_t begin) {
  std::size_t end = begin;
  while (end < text.size() && (std::isdigit(static_cast<unsigned char>(text[end])) != 0 || text[end] == '.')) ++end;
  return text.substr(begin, end - begin);
}

}  // namespace

std::string CargoProgram::source() const {
  if (!is_cargo()) return folder / program;
  std::filesystem::path at = folder;
  while (!std::filesystem::exists(at / "Cargo.lock") && at.has_relative_path()) at = at.parent_path();
  return at / "Cargo.lock";
}

std::string CargoProgram::version_of(std::initializer_list<std::string_view> crates) const {
  const std::string text = whole_file(source()).value_or("");
  for (const std::string_view crate : crates) {
    // An executable contains the paths of its sources, for panic messages: /…/criterion-0.5.1/src/lib.rs.
    const std::string version_prefix =
        is_cargo() ? "name = \"" + std::string(crate) + "\"\nversion = \"" : "/" + std::string(crate) + "-";
    for (std::size_t at = text.find(version_prefix); at != std::string::npos; at = text.find(version_prefix, at + 1)) {
      std::string version = version_at(text, at + version_prefix.size());
      if (version.find('.') != std::string::npos) return version;
    }
  }
  return "";
}

CargoProgram cargo_program(const Command& command) { return {started_program(command)}; }

void begin_benchmark_options(Command& command) {
  auto& arguments = command.arguments;
  const CargoProgram program = cargo_program(command);
  if (!program.is_cargo()) command.added.merge(cargo_variables(program.folder));
  const char* const leading_argument = program.is_cargo() ? "--" : "--bench";
  if (std::find(arguments.begin(), arguments.end(), leading_argument) == arguments.end())
    arguments.emplace_back(leading_argument);
}

}  // namespace harness
