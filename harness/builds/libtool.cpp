#include "harness/builds/libtool.h"

#include <filesystem>
#include <fstream>
#include <functional>
#include <sstream>
#include <vector>

#include "harness/git/artefacts.h"
#include "harness/process/starting/shell.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view wrapper_marker = " - temporary wrapper script for ",
                           library_path_marker = "LD_LIBRARY_PATH=\"";

std::vector<fs::path> wrapper_scripts_in(const std::string& folder) {
  std::vector<fs::path> found;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(folder)) {
    if (!entry.is_regular_file() || entry.is_symlink()) continue;
    std::string head(4096, '\0');
    std::ifstream file(entry.path(), std::ios::binary);
    file.read(head.data(), std::streamsize(head.size()));
    head.resize(std::size_t(file.gcount()));
    if (head.starts_with("#!") && head.find(wrapper_marker) != std::string::npos) found.push_back(entry.path());
  }
  return found;
}

std::string text_after_marker(const std::string& text, std::string_view word, std::string_view end) {
  const std::size_t at = text.find(word);
  if (at == std::string::npos) return "";
  const std::size_t begin = at + word.size();
  return text.substr(begin, text.find_first_of(end, begin) - begin);
}

bool is_shared_library(const fs::path& path) { return path.filename().string().find(".so") != std::string::npos; }

void copy_files(const fs::path& from, const fs::path& to, const std::function<bool(const fs::path&)>& should_copy) {
  std::error_code ignored;
  for (const fs::directory_entry& entry : fs::directory_iterator(from, ignored)) {
    if (!entry.is_regular_file() || !should_copy(entry.path())) continue;
    fs::create_directories(to);
    fs::copy_file(entry.path(), to / entry.path().filename(), fs::copy_options::skip_existing);
  }
}

}  // namespace

void keep_libtool_programs(const std::string& source, const std::string& kept, const std::string& final) {
  if (source == final) return;  // The scripts already point to the right folders.
  for (const fs::path& script : wrapper_scripts_in(kept)) {
    const std::string text = whole_file(script.string()).value_or("");
    const fs::path script_folder = script.lexically_relative(kept).parent_path();
    const fs::path program = (script_folder / text_after_marker(text, wrapper_marker, "\n")).lexically_normal();
    if (!fs::exists(source / program)) continue;
    copy_files((source / program).parent_path(), (kept / program).parent_path(),
               [&](const fs::path& file) { return file.filename() == program.filename(); });
    std::string libraries;
    std::istringstream folders(text_after_marker(text, library_path_marker, "\"$"));
    for (std::string folder; std::getline(folders, folder, ':');) {
      if (folder.empty() || !lies_in(source, folder)) continue;
      const fs::path relative_folder = fs::path(folder).lexically_relative(source);
      copy_files(folder, kept / relative_folder, is_shared_library);
      libraries += (libraries.empty() ? "" : ":") + (fs::path(final) / relative_folder).string();
    }
    const auto permissions = fs::status(script).permissions();
    std::ofstream(script, std::ios::binary | std::ios::trunc)
        << "#!/bin/sh\n"
        << "LD_LIBRARY_PATH=" << quoted(libraries) << "${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH} exec "
        << quoted(fs::path(final) / program) << " \"$@\"\n";
    fs::permissions(script, permissions);
  }
}

}  // namespace harness
