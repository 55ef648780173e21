// Reads the files in a jar, which is a zip file (PKWARE's APPNOTE.TXT, section 4.3).
#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace harness {

// Calls `on_file` with the name and content of each file. Returns false if the jar is damaged, has more than 65,534
// files, or has a file larger than 256 MiB.
bool read_jar(std::string_view jar,
              const std::function<void(std::string_view name, const std::string& content)>& on_file);

}  // namespace harness
