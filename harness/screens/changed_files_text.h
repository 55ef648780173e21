// Lists each changed file for `gate --explain`, and describes how the comparison covered it.
#pragma once

#include <string>
#include <vector>

#include "harness/model/changed_file.h"

namespace screens {

std::string changed_files_text(const std::vector<harness::ChangedFile>& files);

}  // namespace screens
