#include "harness/store/shared/store_on_server.h"

#include <fmt/format.h>

#include <set>

#include "harness/store/earlier_results.h"
#include "harness/store/schema.h"
#include "harness/support/error.h"

namespace harness {
namespace {

// Any role that may create schemas in the database could have come first, so all of them get the same rights.
constexpr const char* share_schema_sql = R"(DO $$ DECLARE member record; BEGIN
    FOR member IN SELECT DISTINCT pg_get_userbyid(given.grantee) AS name
                  FROM pg_database, aclexplode(coalesce(datacl, acldefault('d', datdba))) AS given
                  WHERE datname = current_database() AND given.privilege_type = 'CREATE' AND given.grantee <> 0 LOOP
      EXECUTE format('GRANT ALL ON SCHEMA swarmperf TO %I', member.name);
      EXECUTE format('GRANT ALL ON ALL TABLES IN SCHEMA swarmperf TO %I', member.name);
    END LOOP;
  END $$)";

// Returns names such as "verdict.cause".
std::set<std::string> columns_on(Server& server) {
  std::set<std::string> names;
  server.read(
      "SELECT relname || '.' || attname FROM pg_attribute JOIN pg_class ON pg_class.oid = attrelid "
      "WHERE relnamespace = 'swarmperf'::regnamespace",
      [&](Server::Row row) { names.insert(row[0]); });
  return names;
}

// The old verdicts keep their empty columns, and each client fills those in its own copy.
void migrate_server(Server& server, const std::vector<SharedTable>& tables) {
  const std::string owner = server.value(
      "SELECT pg_get_userbyid(relowner) FROM pg_class WHERE oid = 'swarmperf.verdict'::regclass "
      "AND NOT pg_has_role(relowner, 'USAGE')");
  if (!owner.empty()) {
    throw Error(Exit::store, fmt::format("the server's tables need new columns, which only their owner can add; store "
                                         "one result with this swarmperf as the role {}",
                                         owner));
  }
  const std::set<std::string> present = columns_on(server);
  for (const SharedTable& table : tables) {
    for (const SharedColumn& column : table.columns) {
      if (!present.contains(table.name + "." + column.name)) server.run(add_column_sql(table, column));
    }
  }
  server.run(mark_replaced_launches);
  server.run(fmt::format("UPDATE store SET schema = {}", schemas.size()));
}

}  // namespace

StoreOnServer store_on(Server& server) {
  StoreOnServer found;
  // Query pg_class, because only opening a table makes the server retry a name lookup that failed before.
  if (server.value("SELECT oid FROM pg_class WHERE oid = to_regclass('swarmperf.store')").empty()) return found;
  std::int64_t schema = 0;
  server.read("SELECT id, schema, revision FROM swarmperf.store", [&](Server::Row row) {
    found = {row[0], std::stoll(row[2])};
    schema = std::stoll(row[1]);
  });
  const auto supported_schema = std::int64_t(schemas.size());
  if (schema > supported_schema) {
    throw Error(Exit::store,
                fmt::format("the server's results are of schema {}, and this swarmperf knows {}; use a newer one",
                            schema, supported_schema));
  }
  found.has_older_schema = schema < supported_schema;
  return found;
}

std::vector<SharedTable> with_columns_of(Server& server, std::vector<SharedTable> tables) {
  const std::set<std::string> present = columns_on(server);
  for (SharedTable& table : tables)
    std::erase_if(table.columns, [&](const SharedColumn& c) { return !present.contains(table.name + "." + c.name); });
  return tables;
}

StoreOnServer make_store(Server& server, const std::vector<SharedTable>& tables) {
  if (StoreOnServer found = store_on(server); !found.id.empty() && !found.has_older_schema) return found;
  server.begin();
  server.run("SELECT pg_advisory_xact_lock(hashtext('swarmperf.store'))");
  StoreOnServer store = store_on(server);
  if (store.id.empty()) {
    server.run(create_tables_sql(tables));
    server.run(share_schema_sql);
  } else if (store.has_older_schema) {
    migrate_server(server, tables);
  }
  store = store_on(server);
  server.run("COMMIT");
  return store;
}

}  // namespace harness
