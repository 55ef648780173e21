// Reads a file that a user names on the command line. It may be a pipe, and "-" means standard input.
#pragma once

#include <string>

#include "harness/text/text_decoding.h"

namespace harness {

// Unpacks it if it's compressed with gzip, and decodes it. Throws BadFormat if it can't be read, or is larger than the
// limit.
DecodedText read_input_file(const std::string& path);

// Whether the path is a pipe or a terminal, which can only be read once, and has no time of its own.
bool is_input_stream(const std::string& path);

}  // namespace harness
