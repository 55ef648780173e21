// Earlier names for the declarations of the header below.
#pragma once

#include "harness/languages/cpp/init/cmake_api.h"

namespace setup {

inline CMakeProject ask_cmake(const CMakeRequest& request) { return query_cmake(request); }

}  // namespace setup
