#include "harness/builds/committed_programs.h"

#include <algorithm>
#include <array>
#include <fstream>
#include <string_view>

#include "harness/support/whole_file.h"

namespace harness {

namespace fs = std::filesystem;

bool is_machine_code(const fs::path& file) {
  using namespace std::string_view_literals;
  // These are the magic numbers of ELF, WebAssembly, static libraries, Windows, and thin and universal Mach-O files.
  constexpr std::array magic_numbers = {
      "\x7f"
      "ELF"sv,
      "\0asm"sv,
      "!<arch>\n"sv,
      "MZ"sv,
      "\xcf\xfa\xed\xfe"sv,
      "\xca\xfe\xba\xbe"sv};
  std::error_code error;
  if (!fs::is_regular_file(fs::symlink_status(file, error))) return false;
  std::string first_bytes(8, '\0');
  std::ifstream stream(file, std::ios::binary);
  stream.read(first_bytes.data(), std::streamsize(first_bytes.size()));
  first_bytes.resize(std::size_t(stream.gcount()));
  return std::ranges::any_of(magic_numbers, [&](std::string_view magic) { return first_bytes.starts_with(magic); });
}

std::vector<fs::path> committed_programs(const std::set<std::string>& tracked, const std::vector<std::string>& patterns,
                                         const Place& place) {
  std::set<fs::path> matched_paths;
  for (const fs::path& path : named_by(patterns, place)) {
    matched_paths.insert(path.has_filename() ? path : path.parent_path());
    std::error_code error;
    matched_paths.insert(fs::weakly_canonical(path, error));
  }
  // make would link an object file that was committed along with its source.
  std::set<std::string> source_stems;
  for (const fs::path file : tracked) {
    if (file.extension().string().starts_with(".c") || file.extension() == ".f90") source_stems.insert(file.stem());
  }
  std::vector<fs::path> programs;
  for (const std::string& file : tracked) {
    const fs::path path = place.root / file;
    const bool is_object = path.extension() == ".o" || path.extension() == ".obj";
    bool is_candidate = is_object && source_stems.contains(path.stem());
    for (fs::path ancestor = path; !is_candidate && ancestor != place.root; ancestor = ancestor.parent_path())
      is_candidate = matched_paths.contains(ancestor);
    if (is_candidate && is_machine_code(path)) programs.push_back(path);
  }
  return programs;
}

fs::path committed_duplicate(const std::set<std::string>& tracked, const fs::path& program, const Place& place) {
  std::error_code error;
  const std::uintmax_t size = fs::file_size(program, error);
  if (error || !is_machine_code(program)) return {};
  for (const std::string& file : tracked) {
    const fs::path path = place.root / file;
    if (fs::file_size(path, error) != size || error || fs::equivalent(path, program, error)) continue;
    if (whole_file(path) == whole_file(program)) return path;
  }
  return {};
}

}  // namespace harness
