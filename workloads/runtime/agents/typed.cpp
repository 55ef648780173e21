#include "workloads/runtime/agents/typed.h"

namespace workloads::agents::typed {

void throw_state_mismatch(std::string_view kind, std::string_view name, std::string_view type) {
  throw StateMismatch("can't read the " + std::string(kind) + " \"" + std::string(name) + "\" as " + std::string(type) +
                      ": it was saved as another type, or the struct's members have changed since. Read it with a copy "
                      "of the old struct; see \"Change a saved struct\" in the runtime's README");
}

}  // namespace workloads::agents::typed
