// Formats the answers of `try`: at most three lines for people, and JSON for programs.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "harness/cli/verb.h"
#include "harness/optimise/referee.h"
#include "harness/store/journal.h"

namespace cli {

std::string answer_text(const referee::TryResult& result);
nlohmann::json json_of(const harness::Idea& idea);
// Shortens the description of an idea to its first line, or to the beginning of that line.
std::string short_words(const std::string& words);

// Returns shared_journal(), or the database's path if there is no shared journal.
std::string journal_path(const Common& common);

}  // namespace cli
