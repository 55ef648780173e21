// Writes measurements and verdicts as rows. Live sessions and imported ones both use these functions.
#pragma once

#include <cstdint>
#include <optional>

#include "harness/store/connection.h"

namespace harness {

// write_session() and write_launch() return the id of the new row. Related rows are passed by their ids.
std::int64_t write_session(Connection& connection, Session session, std::int64_t machine,
                           std::optional<std::int64_t> base, std::optional<std::int64_t> head,
                           const std::string& outcome);
std::int64_t write_launch(Connection& connection, std::int64_t session, std::int64_t arm, const Launch& launch);

void write_sample(Connection& connection, std::int64_t launch, std::int64_t series, const Sample& sample);
// Replaces the session's verdict on this series.
void write_verdict(Connection& connection, std::int64_t session, std::int64_t series, const Verdict& verdict);
void write_finding(Connection& connection, std::int64_t session, const Finding& finding);
void write_outcome(Connection& connection, std::int64_t session, const ComparisonOutcome& outcome);
void write_conclusion(Connection& connection, std::int64_t session, const Conclusion& conclusion);

}  // namespace harness
