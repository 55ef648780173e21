// A test helper that creates builds of a program which differ only in main(). All benchmarks may reach main(), so only
// running each one shows whether it enters changed code.
#pragma once

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <functional>
#include <string>
#include <vector>

#include "harness/binary/code_record.h"
#include "harness/process/machine/machine.h"
#include "harness/versions/version_pair.h"

namespace harness {

// Creates the build `key` below `folder`.
inline Version build_with_own_main(const std::filesystem::path& folder, const std::string& key,
                                   const std::vector<std::string>& benchmarks) {
  const std::filesystem::path program = folder / key / "bench";
  std::filesystem::create_directories(program.parent_path());
  std::filesystem::copy_file(beside_this_executable("swarmperf-control"), program);
  std::ofstream(program, std::ios::app) << key;
  std::string registered, functions;
  for (std::size_t i = 0; i < benchmarks.size(); ++i) {
    registered += fmt::format(" {:x}", i + 2);
    functions += fmt::format("{:x} 0 10000 _Z{}{}RN9benchmark5StateE\n", i + 3, benchmarks[i].size(), benchmarks[i]);
  }
  CodeRecord record;
  record.graph = CodeGraph::read(fmt::format("1 0 00100 - 1\n2 0 10000 _GLOBAL__sub_I_bench{}\n{}{:x} 0 10000 main\n",
                                             registered, functions, std::hash<std::string>()(key)));
  write_code(record, program);
  Version version;
  version.build.key = key;
  version.suites = {{.name = "suite", .command = {"./bench"}, .folder = program.parent_path()}};
  return version;
}

}  // namespace harness
