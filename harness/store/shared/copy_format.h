// Converts values between SQLite and the text format of PostgreSQL's COPY.
#pragma once

#include <string>
#include <string_view>

#include "harness/store/shared/tables.h"

namespace harness {

// Replaces invalid UTF-8 and zero bytes with U+FFFD, because PostgreSQL rejects them.
std::string sanitise_utf8(std::string_view text);

void append_text(std::string& line, std::string_view cleaned);
void append_cell(std::string& line, SharedColumn::Type type, const SQLite::Column& value);
// Binds a value in the server's text format to a parameter. A null pointer means NULL.
void bind_cell(SQLite::Statement& statement, int index, SharedColumn::Type type, const char* cell);

}  // namespace harness
