// The part of the study that counts false alarms. It takes less than half as long as the whole study.
#pragma once

#include <vector>

#include "harness/validate/study.h"

namespace validate {

// Returns the same rows as session_table(), but without the sessions in which a slowdown is injected.
std::vector<SessionRow> unchanged_session_table(const StudySize& size);

}  // namespace validate
