#include "harness/process/machine/processor.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "harness/support/temporary.h"

namespace harness {
namespace {

using testing::ElementsAre;

class ProcessorFiles : public testing::Test {
 protected:
  void write(const std::string& path, const std::string& text) const {
    const std::filesystem::path file = root_.path + "/" + path;
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << text << '\n';
  }
  // Writes one file for each core.
  void write_cores(const std::string& name, const std::vector<std::string>& values) const {
    write("sys/devices/system/cpu/online", fmt::format("0-{}", values.size() - 1));
    for (std::size_t i = 0; i < values.size(); ++i)
      write(fmt::format("sys/devices/system/cpu/cpu{}/{}", i, name), values[i]);
  }
  static std::string arm64_block(int core, const char* part) {
    return fmt::format(
        "processor\t: {}\nBogoMIPS\t: 50.00\nFeatures\t: fp asimd\nCPU implementer\t: 0x41\nCPU architecture: 8\n"
        "CPU variant\t: 0x3\nCPU part\t: {}\nCPU revision\t: 1\n\n",
        core, part);
  }

  const TemporaryFolder root_;
  const Processor processor_{root_.path + "/"};
};

TEST_F(ProcessorFiles, AnX86ModelHasAStableIdentity) {
  write("proc/cpuinfo",
        "processor\t: 0\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: Xeon @ 2.00GHz\nflags\t\t: fpu sse");
  write("sys/class/dmi/id/sys_vendor", "Amazon EC2");
  write_cores("cpu_capacity", {"1024", "1024"});
  EXPECT_EQ(processor_.model(1).identity, "Xeon @ 2.00GHz family 6 model 85");
  EXPECT_EQ(processor_.model(1).name, "Xeon @ 2.00GHz");
  EXPECT_EQ(processor_.kind_of(1), "");
  EXPECT_FALSE(processor_.is_virtual());
  write("proc/cpuinfo", "flags\t\t: fpu hypervisor");
  EXPECT_TRUE(processor_.is_virtual());
}

TEST_F(ProcessorFiles, AnArm64ModelIsThatOfTheGivenCore) {
  write("proc/cpuinfo", arm64_block(0, "0xd05") + arm64_block(1, "0xd0b"));
  EXPECT_EQ(processor_.model(0).identity, "arm64 implementer 0x41 part 0xd05 variant 0x3");
  EXPECT_EQ(processor_.model(1).identity, "arm64 implementer 0x41 part 0xd0b variant 0x3");
  EXPECT_EQ(processor_.model(7).identity, processor_.model(0).identity) << "a container may renumber the cores";
}

TEST_F(ProcessorFiles, AVirtualArm64MachineIsDetectedByItsFirmwareOrDevices) {
  write("proc/cpuinfo", arm64_block(0, "0xd0c"));
  const auto is_virtual = [&](const char* vendor, const char* product) {
    write("sys/class/dmi/id/sys_vendor", vendor);
    write("sys/class/dmi/id/product_name", product);
    return processor_.is_virtual();
  };
  EXPECT_TRUE(is_virtual("Microsoft Corporation", "Virtual Machine"));
  EXPECT_TRUE(is_virtual("Amazon EC2", "c7g.large"));
  EXPECT_FALSE(is_virtual("Amazon EC2", "c7g.metal"));
  EXPECT_FALSE(is_virtual("GIGABYTE", "R152-P31"));
  write("sys/bus/virtio/devices/virtio0/device", "0x0001");
  EXPECT_TRUE(is_virtual("", ""));
}

TEST_F(ProcessorFiles, IntelsEfficiencyCoresAreOnlyUsedIfNoOthersAreAllowed) {
  write_cores("topology/thread_siblings_list", {"0-1", "0-1", "2-3", "2-3", "4", "5"});
  write("sys/devices/cpu_atom/cpus", "4-5");
  EXPECT_THAT(processor_.one_thread_each(processor_.fastest_of({0, 1, 2, 3, 4, 5})), ElementsAre(0, 2));
  EXPECT_THAT(processor_.fastest_of({4, 5}), ElementsAre(4, 5));
  EXPECT_EQ(processor_.kind_of(3), "performance");
  EXPECT_EQ(processor_.kind_of(5), "efficiency");
}

TEST_F(ProcessorFiles, CoresOfAlmostEqualCapacityAreOfOneKind) {
  write_cores("cpu_capacity", {"1024", "997", "718", "414"});
  EXPECT_THAT(processor_.fastest_of({0, 1, 2, 3}), ElementsAre(0, 1));
  EXPECT_THAT(processor_.fastest_of({2, 3}), ElementsAre(2));
}

TEST_F(ProcessorFiles, SiblingsAreTheOtherThreadsOfACore) {
  write_cores("topology/thread_siblings_list", {"0,2", "1,3", "0,2", "1,3"});
  EXPECT_THAT(processor_.siblings_of(std::vector{1}), ElementsAre(3));
  EXPECT_THAT(processor_.one_thread_each({1, 2, 3}), ElementsAre(1, 2));
}

TEST_F(ProcessorFiles, MissingFilesMeanIdenticalIndependentCores) {
  EXPECT_THAT(processor_.one_thread_each(processor_.fastest_of({0, 1})), ElementsAre(0, 1));
  EXPECT_EQ(processor_.kind_of(0), "");
}

}  // namespace
}  // namespace harness
