// Compiles toml++ into the program, for the same reason as fmt.cpp.
#undef TOML_HEADER_ONLY
#define TOML_HEADER_ONLY 0  // otherwise its functions are inline, and none would be emitted here
#define TOML_IMPLEMENTATION
#include <toml++/toml.h>
