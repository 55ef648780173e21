// init no longer guesses which files a suite reads, because each version has its whole checkout. These declarations
// only keep other programs compiling; no installed library ever defined them.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace setup {

std::vector<std::string> data_named_in(const std::string& program, const std::vector<std::string>& tracked);
bool is_source(const std::filesystem::path& path);
std::vector<std::string> tracked_files();

}  // namespace setup
