// Checks that the files that swarmperf needs are next to it.
#pragma once

namespace cli {

// Prints one warning for the whole process, unless SWARMPERF_PARTIAL_INSTALL says that the files were left out on
// purpose.
void warn_if_installation_is_incomplete();

}  // namespace cli
