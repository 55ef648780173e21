#include "harness/text/cause_finding.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/text/annotations.h"
#include "harness/text/markdown.h"
#include "harness/text/short_names.h"

namespace harness {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

GatePage page_with_cause(const Cause& cause) {
  Verdict slower;
  slower.series.benchmark = "parse";
  slower.verdict = VerdictKind::slower;
  slower.change = 0.3;
  slower.source = "bench.go:5";
  slower.cause = cause;
  GatePage page;
  page.verdicts = {slower};
  page.findings = {finding_of(cause)};
  return page;
}

TEST(CauseFinding, IsShownAtItsLineWithUserTextEscaped) {
  const GatePage page = page_with_cause({.benchmark = "parse",
                                         .lane = "native",
                                         .function = "Lexer.next",
                                         .file = "lexer.go",
                                         .share = 0.91,
                                         .line = 114,
                                         .line_text = "a = </code>@ann",
                                         .commit = CauseCommit{"4f2a1c9000aaaa", "Copy <b>", 3, 7, true}});
  EXPECT_EQ(page.findings[0].text,
            "most of the extra time is in Lexer.next, lexer.go:114; came with 4f2a1c9000 \"Copy <b>\" (commit 3 of 7)");
  EXPECT_THAT(annotations(page), HasSubstr("::error file=lexer.go,line=114,"));
  const std::string comment = markdown(page, comment_limit_bytes),
                    visible = comment.substr(0, comment.find("<details>"));
  EXPECT_THAT(visible, HasSubstr("is in **<code>Lexer.next</code>**, <code>lexer.go&#58;114</code>; came with"));
  EXPECT_THAT(visible, HasSubstr("\n\n> <code>a = &#60;/code&#62;&#64;&#8203;ann</code>"));
  EXPECT_THAT(visible, HasSubstr("Copy &#60;b&#62;"));
}

TEST(CauseFinding, IsShownAtTheBenchmarkWithAReasonIfNoLineIsKnown) {
  const GatePage page = page_with_cause({"parse", "native", NoCause::stripped, "bench"});
  EXPECT_THAT(annotations(page), HasSubstr("::error file=bench.go,line=5,"));
  EXPECT_THAT(markdown(page, comment_limit_bytes), HasSubstr("no cause is named, because bench is stripped"));
}

TEST(ShortNames, KeepTheFunctionAndItsScope) {
  const std::pair<const char*, const char*> cases[] = {
      {"std::vector<int, std::allocator<int> > app::Lexer<char>::next<3>", "Lexer::next"},
      {"(anonymous namespace)::spelling[abi:cxx11]", "spelling"},
      {"bool app::operator< <int>", "app::operator<"},
      {"Table<int>::operator[]", "Table::operator[]"},
      {"Parser::run(int) const::{lambda(char)#1}::operator()", "Parser::run"},
      {"example.org/x/lex.(*Lexer[go.shape.int]).next", "lex.Lexer.next"},
      {"example.org/mixer/v2.(*Decoder).decode", "mixer.Decoder.decode"},
      {"example.org/api/v1.Parse", "v1.Parse"},
      {"<hex::Chars<T> as core::iter::Iterator>::next", "Chars::next"},
      {"hex::decode::{{closure}}", "hex::decode"},
      {"Parser.parse.<locals>.<listcomp>", "Parser.parse"},
      {"<lambda>", "<lambda>"},
      {"an anonymous function", "an anonymous function"}};
  for (const auto& [name, expected] : cases) EXPECT_EQ(short_function_name(name), expected);
}

TEST(ShortNames, StayDistinctWithinAList) {
  const auto sort_of = [](const std::string& type) {
    return "void app::sort<std::vector<" + type + ", std::allocator<" + type + "> >, std::less<void> >";
  };
  EXPECT_THAT(short_function_names({sort_of("float"), sort_of("double"), "min<int>"}),
              ElementsAre("app::sort<...float...>", "app::sort<...double...>", "min<int>"));
  EXPECT_THAT(short_function_names({"app::spelling[abi:cxx11]", "[words]"}), ElementsAre("app::spelling", "[words]"));
}

}  // namespace
}  // namespace harness
