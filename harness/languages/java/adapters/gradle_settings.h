// Gives JMH the settings that `gradle jmh` would give it. The build of each version writes them to a file next to its
// link to Java (java_language.cpp).
#pragma once

#include <string_view>

#include "harness/process/process.h"

namespace harness::jmh_suite {

inline constexpr std::string_view gradle_settings_file = "settings.json";

// Adds those settings to a command of `built_by`, and leaves any other command alone. The command's own options win,
// but its options for the JVM are added to Gradle's.
void add_gradle_settings(Command& command);

}  // namespace harness::jmh_suite
