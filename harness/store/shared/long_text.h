// PostgreSQL's indexes allow at most 2,704 bytes per row, but benchmark names may have 10,000. In a key, a long text is
// therefore replaced by its beginning and its hash, and the table `long_text` holds the full text. That table is
// created on first use, so that servers need no migration, and earlier versions of swarmperf can still use them.
#pragma once

#include <map>
#include <string>

#include "harness/store/shared/server.h"
#include "harness/store/shared/tables.h"

namespace harness {

using LongTexts = std::map<std::string, std::string>;  // maps the shortened text to the full text

bool is_in_key(const SharedTable& table, const SharedColumn& column);

// Returns the text that replaces `text` in a key, and keeps both in `known`.
std::string key_text(std::string text, LongTexts& known);

// Call this inside an upload's transaction, while no other client can write.
void send_long_texts(Server& server, const LongTexts& texts);
// Returns the server's long texts, or none if this user can't read them. The keys then stay shortened.
LongTexts long_texts(Server& server);

}  // namespace harness
