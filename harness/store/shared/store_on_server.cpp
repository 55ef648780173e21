#include "harness/store/shared/store_on_server.h"

#include <fmt/format.h>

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
  if (schema < supported_schema) {
    throw Error(Exit::store,
                fmt::format("the server's results are of schema {}, and this swarmperf writes {}. To move them, see "
                            "'After an update' in docs/team.md",
                            schema, supported_schema));
  }
  return found;
}

StoreOnServer make_store(Server& server, const std::vector<SharedTable>& tables) {
  if (StoreOnServer found = store_on(server); !found.id.empty()) return found;
  server.begin();
  server.run("SELECT pg_advisory_xact_lock(hashtext('swarmperf.store'))");
  StoreOnServer store = store_on(server);
  if (store.id.empty()) {
    server.run(create_tables_sql(tables));
    server.run(share_schema_sql);
    store = store_on(server);
  }
  server.run("COMMIT");
  return store;
}

}  // namespace harness
