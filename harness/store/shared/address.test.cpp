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

TEST(Address, NewKeywordsAreRewrittenForAnOlderLibpq) {
  EXPECT_EQ(address_for_libpq("sslnegotiation=direct host=db sslrootcert=system user=me", 150000, "/ca"),
            "host=db sslrootcert=/ca sslmode=verify-full user=me");
}

TEST(Address, KeywordsAreToldFromFileNames) {
  for (const char* db : {"host=db", "service=shop", " sslmode = require dbname=shop", "hots=db password=x"})
    EXPECT_TRUE(is_shared(db)) << db;
  for (const char* db : {"os=linux.db", "./host=db", "results/host=a.db", "my results.db"})
    EXPECT_FALSE(is_shared(db)) << db;
  EXPECT_THROW(reject_mistyped_address("Host=db;Password=hunter2"), Error);
}

TEST(Address, TheLocalCopyKeepsItsName) {
  EXPECT_EQ(file_name_of("postgresql://me:pa'ss@/shop?host=/nowhere&password=x"), "shop-d7c0c4d31d0b.db");
}

}  // namespace
}  // namespace harness
