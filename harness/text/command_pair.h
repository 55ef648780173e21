// Words the answer of a comparison of two commands. Their benchmark is named after both, so its name would be a poor
// subject for a sentence.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "harness/model/model.h"

namespace harness {

// Returns the name of the one benchmark that two different commands have in common.
std::string command_pair_name(const std::string& base, const std::string& head);

// Returns "`sleep 2` takes 1.96 times as long as `sleep 1`", or nothing unless the only verdict is a change of the time
// of these commands.
std::optional<std::string> command_pair_headline(std::span<const Verdict> verdicts, const Session& session,
                                                 char quote = '`');

// Returns whether the finding only says that a program on PATH, such as gzip, can't be profiled. Users can't rebuild
// that.
bool is_about_installed_program(const Finding& finding, const Session& session);

}  // namespace harness
