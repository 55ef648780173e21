#include "harness/store/shared/address.h"

#include <gtest/gtest.h>

#include "harness/support/error.h"

namespace harness {
namespace {

TEST(Address, ATypoIsNotTreatedAsAFileName) {
  for (const char* typo : {"postgres//me:secret@host/x", "postgresql:/host/x", "Postgresql://host/x",
                           "postgress://host/x", "mysql://host/x", "pg://host/x"}) {
    try {
      reject_mistyped_address(typo);
      ADD_FAILURE() << typo;
    } catch (const Error& error) {
      EXPECT_EQ(error.exit, Exit::usage);
      EXPECT_NE(std::string(error.what()).find("looks like an address"), std::string::npos);
      EXPECT_EQ(std::string(error.what()).find("secret"), std::string::npos);
    }
  }
}

TEST(Address, ValidFileNamesAndAddressesAreAccepted) {
  for (const char* db : {"", "swarmperf.db", "postgres.db", "/tmp/postgres/x.db", "../pg/x.db",
                         "postgresql://me@host/x", "postgres://host/x"})
    EXPECT_NO_THROW(reject_mistyped_address(db)) << db;
}

TEST(Address, NewOptionsAreRewrittenForAnOlderLibpq) {
  const std::string hosted = "postgresql://me@host/x?sslrootcert=system&sslnegotiation=direct&sslmode=require";
  EXPECT_EQ(address_for_libpq(hosted, 170000, "/ca"), hosted);
  EXPECT_EQ(address_for_libpq(hosted, 160000, "/ca"), "postgresql://me@host/x?sslrootcert=system&sslmode=require");
  EXPECT_EQ(address_for_libpq("postgresql://me@host/x?sslnegotiation=direct&sslrootcert=system", 150000, "/ca"),
            "postgresql://me@host/x?sslrootcert=/ca&sslmode=verify-full");
  EXPECT_EQ(address_for_libpq("postgresql://me@host/x", 150000, "/ca"), "postgresql://me@host/x");
}

TEST(MaskedAddress, HidesPasswordsWithQuotesAndSpaces) {
  EXPECT_EQ(masked("postgresql://me:pa'ss@host/x"), "postgresql://me:***@host/x");
  EXPECT_EQ(masked("cannot open 'postgresql://me:pa ss\"@host/x': no"), "cannot open 'postgresql://me:***@host/x': no");
  EXPECT_EQ(masked("\"postgresql://host/x?password=pa'ss\" failed"), "\"postgresql://host/x?password=***\" failed");
  EXPECT_EQ(masked("postgresql://host:5432/x, ask a@example.org"), "postgresql://host:5432/x, ask a@example.org");
}

}  // namespace
}  // namespace harness
