// Collects what JMH needs from a Gradle build. An init script adds a task that copies the class path into the checkout,
// so the project's build files stay as they are, and older commits work, too.
#pragma once

#include <string>
#include <vector>

#include "harness/languages/built_by.h"

namespace harness {

// `words` start Gradle, and end with a task of the project in `folder`: either one that makes a jar with everything,
// such as jmhJar, or one that compiles a source set, such as testClasses. Otherwise it throws Error(usage). The
// result's `start` is relative to `folder`.
SuiteCommands gradle_task_commands(const std::vector<std::string>& words, const std::string& folder);

}  // namespace harness
