#include "harness/store/shared/long_text.h"

#include <algorithm>

#include "harness/store/shared/copy_format.h"
#include "harness/support/hash_text.h"

namespace harness {
namespace {

constexpr std::size_t max_key_text_bytes = 1000;  // a key may hold two such texts, plus its numbers
constexpr std::size_t key_prefix_bytes = 200;

// Creates the table, and grants users the same rights as for the other tables.
const char* const create_long_text_sql = R"(
  CREATE TABLE long_text(short text PRIMARY KEY, whole text NOT NULL);
  COMMENT ON TABLE long_text IS 'texts that are too long for a key, by what stands in the key';
  DO $$ DECLARE one record; BEGIN
    FOR one IN SELECT given.privilege_type AS what,
                      CASE given.grantee WHEN 0 THEN 'PUBLIC' ELSE quote_ident(pg_get_userbyid(given.grantee)) END AS who
               FROM pg_class, aclexplode(relacl) AS given WHERE oid = 'code_identity'::regclass LOOP
      EXECUTE format('GRANT %s ON long_text TO %s', one.what, one.who);
    END LOOP;
  END $$)";

}  // namespace

bool is_in_key(const SharedTable& table, const SharedColumn& column) {
  return table.kind == SharedTable::Kind::fact && column.type == SharedColumn::Type::text &&
         std::find(table.key.begin(), table.key.end(), column.name) != table.key.end();
}

std::string key_text(std::string text, LongTexts& known) {
  if (text.size() <= max_key_text_bytes) return text;
  std::size_t end = key_prefix_bytes;
  while ((static_cast<unsigned char>(text[end]) & 0xC0) == 0x80) --end;  // don't split a character
  std::string shorter = text.substr(0, end) + "..." + hash_text(text);
  known.emplace(shorter, std::move(text));
  return shorter;
}

void send_long_texts(Server& server, const LongTexts& texts) {
  if (texts.empty()) return;
  if (server.value("SELECT to_regclass('swarmperf.long_text')").empty()) server.run(create_long_text_sql);
  server.run("CREATE TEMP TABLE incoming (LIKE long_text) ON COMMIT DROP");
  auto text = texts.begin();
  server.copy("incoming", "short, whole", [&](std::string& lines) {
    append_text(lines, text->first);
    lines += '\t';
    append_text(lines, text->second);
    lines += '\n';
    return ++text != texts.end();
  });
  server.run("INSERT INTO long_text SELECT * FROM incoming ON CONFLICT (short) DO NOTHING; DROP TABLE incoming");
}

LongTexts long_texts(Server& server) {
  LongTexts found;
  if (server.value("SELECT has_table_privilege(to_regclass('swarmperf.long_text'), 'SELECT')") != "t") return found;
  server.read("SELECT short, whole FROM swarmperf.long_text", [&](Server::Row row) { found.emplace(row[0], row[1]); });
  return found;
}

}  // namespace harness
