#include "harness/process/errors/crash_trace.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(CrashTrace, HasTheInnermostLineFirstInEachLanguage) {
  const std::pair<std::string, std::vector<TraceLine>> cases[] = {
      {"panic: x\n\ngoroutine 7 [running]:\nshop.Last(...)\n\t/a b/shop.go:8\nshop.BenchmarkLast(0x1)\n"
       "\t/a b/shop_test.go:15 +0x3c\n",
       {{"/a b/shop.go", 8}, {"/a b/shop_test.go", 15}}},
      {"Traceback (most recent call last):\n  File \"/a/main.py\", line 3, in <module>\n    f()\n"
       "  File \"/a/shop.py\", line 9, in f\nValueError: 7\n",
       {{"/a/shop.py", 9}, {"/a/main.py", 3}}},
      {"Current thread 0x1 (most recent call first):\n  File \"/a/shop.py\", line 9 in f\n"
       "  File \"/a/main.py\", line 3 in <module>\n",
       {{"/a/shop.py", 9}, {"/a/main.py", 3}}},
      {"test_a.py:5: \n_ _ _\nE   KeyError: 1\n\nshop/a.py:2: KeyError\nshop/b.py:7: UserWarning: old\n",
       {{"shop/a.py", 2}, {"test_a.py", 5}}},
      {"Error: x\n    at last (file:///a%20b/index.js:4:9)\n    at async /a/bench.js:2:1\n",
       {{"/a b/index.js", 4}, {"/a/bench.js", 2}}},
      {"java.lang.Error\n\tat java.base/java.util.List.get(List.java:1)\n\tat shop.Cart$Row.<init>(Cart.java:12)\n",
       {{"java/util/List.java", 1}, {"shop/Cart.java", 12}}},
      {"thread 'main' panicked at src/lib.rs:4:5:\nx\n   3: shop::f\n             at ./src/a.rs:9:2\n",
       {{"src/lib.rs", 4}, {"./src/a.rs", 9}}},
      {"bench: shop.cpp:8: unsigned int digest(): Assertion `n > 0' failed.\n", {{"shop.cpp", 8}}},
      {"    #0 0x55d in digest(int, int) /a/shop.cpp:8:3\n", {{"/a/shop.cpp", 8}}},
      {"    shop_test.go:12: a log line\nBenchmarkLast-2  100  5 ns/op\n" + std::string(90000, '1'), {}}};
  for (const auto& [output, expected] : cases) EXPECT_EQ(trace_lines_in(output), expected) << output.substr(0, 300);
}

}  // namespace
}  // namespace harness
