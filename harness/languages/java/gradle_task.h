// Collects what JMH needs from a Gradle build. An init script adds a task that copies the class path into the checkout,
// so the project's build files stay as they are, and older commits work, too.
#pragma once

#include <string>
#include <vector>

#include "harness/process/built_by.h"

namespace harness {

// `words` is a command that starts Gradle and ends with a task of the project in `folder`. The task must either build a
// self-contained jar, such as jmhJar, or compile a source set, such as testClasses. Throws Error(usage) for any other
// command. The result's `start` is relative to `folder`.
SuiteCommands gradle_task_commands(const std::vector<std::string>& words, const std::string& folder,
                                   const std::string& /*suite*/);

}  // namespace harness
