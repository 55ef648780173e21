// The sources of the two versions that are profiled, and the lines in which they differ.
#pragma once

#include "harness/git/changed_lines.h"
#include "harness/profile/extra_time.h"
#include "harness/profile/named_modules.h"
#include "harness/profile/native_stack_sampler.h"
#include "harness/profile/project_sources.h"
#include "harness/versions/measurement_tools.h"
#include "harness/versions/version_pair.h"

namespace harness {

ProjectSources project_sources_of(const Version& version);

struct ComparedSources {
  ComparedSources() = default;
  // There are no changes unless both versions are commits, and git finds them within `limit_s`.
  ComparedSources(const VersionPair& sides, Tools& tools, double limit_s);

  SourceReader reader();  // It refers to this object.

  ProjectSources base, head;
  ChangedLines all_changes;
  ChangedLines changes;  // without the lines in which only names differ
  SourceFramesByFile debug_files;
  NamedModules named_modules;
};

}  // namespace harness
