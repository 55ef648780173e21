// The folder of the files that accept slowdowns (config/accepted_file.h), relative to bench.toml.
#pragma once

namespace harness {

inline constexpr const char* accepted_folder = "baselines/accepted";

}  // namespace harness
