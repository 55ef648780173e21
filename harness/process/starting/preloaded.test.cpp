#include "harness/process/starting/preloaded.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(Preloaded, RemovingALibraryKeepsTheOthers) {
  Command command;
  for (const char* library : {"/opt/heap.so", "/opt/clock.so", "libdl.so.2"}) preload_installed(command, library);
  remove_preload(command, "clock.so");
  EXPECT_EQ(command.added.at("LD_PRELOAD"), "/opt/heap.so:libdl.so.2");
  remove_preload(command, "libdl.so.2");
  remove_preload(command, "heap.so");
  EXPECT_FALSE(command.added.contains("LD_PRELOAD"));
}

}  // namespace
}  // namespace harness
