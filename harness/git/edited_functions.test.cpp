#include "harness/git/edited_functions.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/source/functions.h"
#include "harness/source/words.h"

namespace harness {
namespace {

using testing::ElementsAre;

std::vector<std::string> function_names_in(const std::string& source) {
  std::vector<std::string> names;
  for (const SourceFunction& function : functions_in(source)) names.push_back(function.name);
  return names;
}

TEST(SourceFunctions, AreFoundByTheirText) {
  const struct {
    const char* source;
    std::vector<std::string> names;
  } cases[] = {
      {"int f(int x) { return x; }", {"f"}},
      {"namespace a { namespace { struct B : C<int(int)> { int g() const { if (x) { h(); } return 1; } }; } }", {"g"}},
      {"template <class T, int N = 3>\nT Foo<T>::bar(const T& t) noexcept(true) -> T {}", {"bar"}},
      {"Foo::Foo(int x) : a{1}, b(x), c{x} { go(); }\nvoid next() {}", {"Foo", "next"}},
      {"__attribute__((noinline)) static std::function<int(int)> make(int x) { return {}; }", {"make"}},
      {"const int table[] = {1, 2};\nauto add = [](int a) { return a; };\nint f() {}", {"f"}},
      {"#if A\nvoid f() {\n#else\nvoid g() {\n#endif\n}\nvoid h() {}", {"f", "h"}},
      {"// void a() {\n/* { */ void b() { const char* x = \"}{\"; char y = '}'; auto z = R\"x(})\")x\"; }\nvoid c() {}",
       {"b", "c"}},
      {"bool operator==(const A& a, const A& b) { return 1'000 == a.x; }\nint f() {}", {"operator", "f"}},
      {"impl<'a> Parser<'a> {\n  pub fn parse(&mut self) -> Vec<u8> { loop {} }\n}\nfn main() {}", {"parse", "main"}},
      {"void f() {", {}},
      {"}}}} int f() {}", {"f"}},
  };
  for (const auto& c : cases) EXPECT_EQ(function_names_in(c.source), c.names) << c.source;
}

TEST(SourceFunctions, HaveLineRangesAndIdentifiers) {
  const auto found = functions_in("\n// about f\nstatic int\nf(int x)\n{\n  return g(x) + h;\n}\n");
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].first, 3U);
  EXPECT_EQ(found[0].last, 7U);
  EXPECT_TRUE(found[0].words.contains("g") && found[0].words.contains("h") && !found[0].words.contains("f"));
}

TEST(SourceFunctions, HaveTheSameNameInSourcesAndSymbols) {
  EXPECT_EQ(last_name("ns::Foo<std::pair<int, a::b> >::bar"), "bar");
  EXPECT_EQ(last_name("spelling[abi:cxx11]"), "spelling");
  EXPECT_EQ(last_name("(anonymous namespace)::f"), "f");
  EXPECT_EQ(last_name("text::count(int)::{lambda(char)#1}::operator()"), "count");
  EXPECT_EQ(last_name("text::count::{{closure}}"), "count");
  EXPECT_EQ(last_name("A::operator()"), "operator");
  EXPECT_EQ(last_name("cooperators"), "cooperators");
}

// A git diff with whole files as context.
const char* const diff =
    "diff --git a/text.h b/text.h\n--- a/text.h\n+++ b/text.h\n@@ -1,9 +1,10 @@\n"
    " #pragma once\n"
    " inline int lower(int c) {\n"
    "-  return c;\n"
    "+  return c | 32;\n"
    " }\n"
    " inline int untouched(int c) { return c; }\n"
    "+// a remark\n"
    " inline int vowels(int n) {\n"
    "   return lower(n);\n"
    " }\n";

TEST(EditedFunctions, AreThoseWhoseCodeTheDiffTouches) {
  const EditedFunctions edited(diff, [](const auto&) { return ""; });
  EXPECT_THAT(edited.names(), ElementsAre("lower"));
}

TEST(EditedFunctions, DontIncludeTests) {
  const auto names_in = [](const std::string& path, const std::string& lines = "+int f() { return 1; }\n") {
    const std::string text = "diff --git a/x b/x\n+++ b/" + path + "\n@@ -0,0 +1 @@\n" + lines;
    return EditedFunctions(text, [](const auto&) { return ""; }).names();
  };
  for (const char* path : {"test/unittests/div.cpp", "src/div_test.cc", "src/div.test.cpp", "tests/div.rs"})
    EXPECT_THAT(names_in(path), ElementsAre()) << path;
  for (const char* path : {"src/latest.cpp", "src/testing.h", "test/benchmarks/div.cpp"})
    EXPECT_THAT(names_in(path), ElementsAre("f")) << path;
  EXPECT_THAT(names_in("src/lib.rs", "+fn f() {}\n+#[cfg(test)]\n+mod tests {\n+    fn g() {}\n+}\n"),
              ElementsAre("f"));
}

TEST(EditedFunctions, ComeFirstEvenIfTheyWereInlined) {
  const EditedFunctions edited(diff, [](const std::vector<std::string>& words) {
    return words == std::vector<std::string>{"lower"}
               ? "int vowels(int n) { return lower(n); }\n"
               : "void BM_Vowels(State& s) { vowels(1); }\nvoid BM_Other(State& s) {}\n";
  });
  const std::string destructor = "std::__cxx11::basic_string<char>::~basic_string";
  EXPECT_THAT(edited.likeliest_first({destructor, "BM_Vowels"}), ElementsAre("lower", "BM_Vowels", destructor));
  EXPECT_THAT(edited.likeliest_first({destructor, "other", "ns::lower"}),
              ElementsAre("ns::lower", "other", destructor));
  EXPECT_THAT(edited.likeliest_first({"BM_Other"}), ElementsAre("BM_Other")) << "it doesn't lead there";
  EXPECT_THAT(edited.likeliest_first({"ns::lower[abi:cxx11]"}), ElementsAre("ns::lower"));
  EXPECT_THAT(edited.likeliest_first({}), ElementsAre());
  EXPECT_THAT(EditedFunctions().likeliest_first({destructor, "f"}), ElementsAre("f", destructor));
}

TEST(EditedFunctions, CalleesComeFirstInALargeDiff) {
  constexpr int count = 500;
  std::string text = "diff --git a/a.cpp b/a.cpp\n@@ -0,0 +1,500 @@\n";
  std::vector<std::string> names;
  for (int i = 0; i < count; ++i) {
    names.push_back("f" + std::to_string(i));
    text += fmt::format("+int f{}() {{ return f{}(); }}\n", i, i + 1);
  }
  const EditedFunctions edited(text, [](const auto&) { return ""; });
  EXPECT_EQ(edited.likeliest_first({"f0"}), std::vector<std::string>(names.rbegin(), names.rend()));
}

TEST(EditedFunctions, AFunctionThatLostALineIsEdited) {
  const EditedFunctions edited(
      "diff --git a/a.cpp b/a.cpp\n@@ -1,4 +1,3 @@\n int f() {\n-  check();\n   return 1;\n }\n",
      [](const auto&) { return ""; });
  EXPECT_THAT(edited.names(), ElementsAre("f"));
}

}  // namespace
}  // namespace harness
