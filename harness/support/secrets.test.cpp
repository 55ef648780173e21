#include "harness/support/secrets.h"

#include <gtest/gtest.h>

#include <random>

#include "harness/support/secret_patterns.h"

namespace harness {
namespace {

TEST(Secrets, AreMaskedInAddressesOptionsAndHeaders) {
  const std::pair<const char*, const char*> cases[] = {
      {"postgresql://me:pa'ss@host/x", "postgresql://me:***@host/x"},
      {"cannot open 'postgresql://me:pa ss\"@host/x': no", "cannot open 'postgresql://me:***@host/x': no"},
      {"\"postgresql://host/x?password=pa'ss\" failed", "\"postgresql://host/x?password=***\" failed"},
      {"redis://:x@host https://me:a@b/c@host/pkg@1", "redis://:***@host https://me:***@b/c@host/pkg@1"},
      {"s3://me:ab/cd@host/x", "s3://me:***@host/x"},
      {"https://ghp_a1b2c3d4e5@example.org/x", "https://***@example.org/x"},
      {"https://example.org/?q=1&key=abcdefg&sig=a%2Fb%3D.", "https://example.org/?q=1&key=***&sig=***."},
      {"host=db password='a b' user=ann", "host=db password='***' user=ann"},
      {"-Dhttps.proxyPassword=hunter2 -Xmx1g", "-Dhttps.proxyPassword=*** -Xmx1g"},
      {"curl -u ann:hunter2 --api-key abcdefg", "curl -u ann:*** --api-key ***"},
      {"-H 'Authorization: Bearer abc123def'", "-H 'Authorization: Bearer ***'"},
      {R"({"access_token":"abc123def","a":1})", R"({"access_token":"***","a":1})"}};
  for (const auto& [text, expected] : cases) EXPECT_EQ(masked(text), expected);
}

TEST(Secrets, OrdinaryTextStays) {
  for (const char* text :
       {"postgresql://host:5432/x, ask a@example.org", "http://localhost:8080 failed; ask a@example.org",
        "http://localhost:4873/@scope/pkg", "http://[::1]:80/@x", "http://127.0.0.1:{port}/@ann?key=5",
        "ssh://git@example.org/x", "https://ann:$TOKEN@example.org", "sort --key=2 --key=customer_name",
        "--max-tokens=100000 --token-count=1000000 USE_PASSWORD=true", "KeyError: 'item_12345'",
        "unexpected token: identifier", "token.cpp:12:3: error: x", "--password-file=/run/secrets/db", "PWD=/srv/shop"})
    EXPECT_EQ(masked(text), text);
}

TEST(Secrets, AVariableNeedsBothASecretsNameAndASecretsValue) {
  for (const char* name : {"GH_PAT", "PGPASSWORD", "npm_config__authToken", "AWS_SECRET_ACCESS_KEY", "DB_PASS"})
    EXPECT_TRUE(is_secret(name, "swordfish")) << name;
  for (const char* name : {"PATH", "PWD", "GIT_AUTHOR_NAME", "SSH_AUTH_SOCK", "SORT_KEY", "TOKENIZERS_PARALLELISM"})
    EXPECT_FALSE(is_secret(name, "swordfish")) << name;
  for (const char* value : {"", "1", "true", "False", "100000", "disabled"})
    EXPECT_FALSE(is_secret("API_TOKEN", value)) << value;
}

TEST(Secrets, ACommandsPasswordIsRecognisedAloneButStaysInNames) {
  remember_secrets_in("psql postgresql://ann:r3m%2Femb3r3d@host postgresql://postgres:postgres@host");
  EXPECT_EQ(masked("postgres refuses r3m/emb3r3d"), "postgres refuses ***");
  EXPECT_EQ(masked_name("parse/http://user:pass@host?key=r3m/emb3r3d"), "parse/http://user:pass@host?key=r3m/emb3r3d");
}

TEST(Secrets, AreFoundInOrderAndWithinAnyText) {
  const char* const pieces[] = {"://",          ":",        "@",       "=",  " ",   "'",  "\"", "/", "?", "&", "\n",
                                "a1b2c3d4e5f6", "password", "--token", "-u", "key", ": ", "$",  "x"};
  std::mt19937 random(1);
  for (int round = 0; round < 20'000; ++round) {
    std::string text;
    for (auto count = random() % 12; count > 0; --count) text += pieces[random() % std::size(pieces)];
    const char* done = text.data();
    for (const std::string_view secret : find_secrets(text)) {
      ASSERT_TRUE(!secret.empty() && secret.data() >= done) << text;
      done = secret.data() + secret.size();
    }
    ASSERT_LE(done, text.data() + text.size()) << text;
  }
}

}  // namespace
}  // namespace harness
