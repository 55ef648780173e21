// Why a program ended, from the end of what it wrote to stderr.
#pragma once

#include <string>

#include "harness/process/process.h"

namespace harness {

// Returns a line of output without colours and trailing spaces, cut to 2,000 bytes.
std::string without_escapes(const std::string& line);

// The same for a line that a message quotes, so its secrets are masked.
std::string quotable_line(const std::string& line);

// Returns the first panic of Rust or Go in the text, with its message, or "". A stack follows it, so it's never last.
std::string panic_in(const std::string& text);

// The line that says why, "" where there is none: the last one, without colours. What stands below an error is passed
// over, stacks and the version that Node writes there, and so is what Google Benchmark writes before it measures. Of
// what Node or V8 wrote when they ended a program, the error, and of a panic its message.
std::string last_words(const std::string& errors);

// "signal 6 (SIGABRT)"
std::string signal_name(int signal);

// Why a process did not end well, with its last words; "" where it did.
std::string how_it_ended(const Outcome& outcome);

}  // namespace harness
