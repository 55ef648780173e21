// The work around a gate in a CI job (`gate --ci FOLDER`): it finds and fetches the base, and keeps all results in one
// folder. The jobs in ci/ are short because of this.
#pragma once

#include <string>

#include "harness/cli/paired.h"

namespace cli {

// Names the files in `folder` that the options don't name already, and removes the report of an earlier gate.
void choose_ci_files(const std::string& folder, PairedOptions& options);

// Makes the checked-out commit the head. With `needs_base`, the base becomes the commit at which the change left its
// target, which is --base or else what the CI names. Fetches whatever the CI's clone lacks for that. Throws
// Error(usage) if there's no such target.
void choose_ci_versions(PairedOptions& options, bool needs_base);

// Prints the annotations on GitHub, which reads them from the log.
void print_ci_annotations(const PairedOptions& options);

// Writes report.html for the newest session. A failure is only a warning, because the verdict is known by then.
void write_ci_report(const std::string& folder, const Common& common);

}  // namespace cli
