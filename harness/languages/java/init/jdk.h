// Gives a CI job the JDK that init ran with. A different JDK may produce a different build: from version 23 on, javac
// only runs JMH's annotation processor if the build names it, and otherwise finds no benchmark.
#pragma once

#include <string>

#include "harness/discovery/recipe.h"

namespace setup {

// The image is `image_prefix` followed by the major version of the installed Java.
Preparation jdk_preparation(const std::string& image_prefix);

}  // namespace setup
