#include "harness/report/web_address.h"

#include <gtest/gtest.h>

namespace page {
namespace {

TEST(WebAddress, IsTheSameForEachWayToClone) {
  for (const char* url : {"https://example.org/shop/cart", "https://example.org/shop/cart.git/",
                          "https://ann:se@cret@example.org/shop/cart.git", "https://token@example.org/shop/cart",
                          "git@example.org:shop/cart.git", "ssh://git@example.org:2222/shop/cart.git"})
    EXPECT_EQ(web_address_of(url), "https://example.org/shop/cart") << url;
  EXPECT_EQ(web_address_of("https://example.org:8443/a/b/c.git"), "https://example.org:8443/a/b/c");
}

TEST(WebAddress, IsEmptyWithoutAWebServerOrIfItMayHoldASecret) {
  for (const char* url : {"", "/srv/git/cart.git", "../cart", "./a.b:c", "file:///srv/cart", "work:shop/cart",
                          "git@example.org:/srv/cart.git", "http://example.org/shop/cart", "https://example.org/",
                          "https://ann.lee:12/34@example.org/shop/cart", "https://example.org/cart?token=secret",
                          "https://example.org/\"><script>"})
    EXPECT_EQ(web_address_of(url), "") << url;
}

}  // namespace
}  // namespace page
