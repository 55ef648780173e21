// Restores the names that were in namespace cli before the engine was a library.
#pragma once

namespace harness {}
namespace screens {}
namespace budget {}
namespace setup {}

namespace cli {
using namespace harness;
using namespace screens;
using namespace budget;
using namespace setup;
}  // namespace cli
