#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>
#include <regex>
#include <sstream>

#include "harness/text/annotations.h"
#include "harness/text/effect_text.h"
#include "harness/text/headline.h"
#include "harness/text/markdown.h"
#include "harness/text/rate.h"
#include "harness/text/text.h"

namespace harness {
namespace {

using testing::HasSubstr;
using testing::Not;

Verdict verdict(const std::string& word, const std::string& name, double change = 0.2) {
  Verdict v;
  v.series.benchmark = name;
  v.verdict = word;
  v.change = change;
  v.lo = change - 0.01, v.hi = change + 0.01, v.error = 0.01;
  v.base_median = 1e-6, v.head_median = 1.2e-6;
  v.pairs = 8;
  return v;
}

GatePage page_with(std::vector<Verdict> verdicts) {
  GatePage page;
  page.headline = "Gate failed: 1 of 2 benchmarks is slower";
  page.grounds = "Measured side by side.";
  page.next = {{"Find the commit", "swarmperf bisect hot main"}};
  page.summary = "1 slower; tolerance 5 %; exit 1";
  page.base = "main", page.head = "work tree";
  page.verdicts = std::move(verdicts);
  page.environment = {{"machine", "some CPU"}};
  page.command = "swarmperf gate --base abc --seed 1";
  return page;
}

std::size_t count(const std::string& text, const std::string& part) {
  std::size_t n = 0;
  for (std::size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) ++n;
  return n;
}

TEST(Table, ARowIsOneLineWhateverItSays) {
  EXPECT_EQ(table({{"a"}, {"b"}}, {{"wrong:\nwant 3", "x"}, {"1", "2\n"}}),
            "a              b\nwrong: want 3  x\n1              2\n");
}

TEST(MarkdownStep, KeepsEveryLineInItsCodeBlock) {
  EXPECT_EQ(markdown_step("Commit this", "a = '<b>'\n```\n@ann"),
            "\nCommit this:\n\n````sh\na = '<b>'\n```\n@ann\n````\n");
}

TEST(MarkdownText, LeavesNoCharacterItsMeaning) {
  const struct {
    std::string text, escaped;
  } cases[] = {
      {"core/gemm/f32/n=1000 +10.0 %", "core/gemm/f32/n=1000 +10.0 %"},
      {"a|b", "a&#124;b"},
      {"<img src=x>", "&#60;img src=x&#62;"},
      {"`x` *y* _z_ [l](u) # \\ ~ !", "&#96;x&#96; &#42;y&#42; &#95;z&#95; &#91;l&#93;(u) &#35; &#92; &#126; &#33;"},
      {"a\nb\r\tc", "a b  c"},
      {"@ann", "&#64;&#8203;ann"},
      {"see www.example.org, WWW.a.b and #12", "see www&#8203;.example.org, WWW&#8203;.a.b and &#35;&#8203;12"},
      {"- a - b", "&#45; a - b"},
      {"12. a 3. b", "12&#46; a 3. b"},
      {"    code", "&#32;   code"},
      {"BM_Count_x: 2 :cat: _a_", "BM_Count_x: 2 &#58;cat: &#95;a&#95;"},
      {"&lt;", "&#38;lt;"},
      {"Größe µs", "Größe µs"},
      {"bad \xff\xc3", "bad \uFFFD\uFFFD"},
      {"\u202Etxt", "\uFFFDtxt"},
  };
  for (const auto& c : cases) EXPECT_EQ(markdown_text(c.text, 1000), c.escaped);
  EXPECT_EQ(markdown_text("abcdef", 3), "abc…");
  EXPECT_EQ(markdown_text("äöü", 3), "äöü");
}

TEST(Markdown, BeginsWithTheVerdictAndFoldsWhatIsNotSlower) {
  const std::string text =
      markdown(page_with({verdict("slower", "hot"), verdict("same", "calm", 0)}), comment_limit_bytes);
  EXPECT_TRUE(text.starts_with("<!-- swarmperf:gate -->\n### Gate failed: 1 of 2 benchmarks is slower\n\nMeasured"));
  EXPECT_THAT(text, HasSubstr("| ▲ slower | <code>hot</code> | **+22.1 %** | 1.000 → 1.221 µs |\n"));
  EXPECT_THAT(text, HasSubstr("| +20.9 to +23.4 % | 8 |")) << "the interval is with all results";
  EXPECT_LT(text.find("swarmperf bisect hot main"), text.find(report_marker));
  EXPECT_LT(text.find("<details><summary>Find the cause"), text.find("swarmperf bisect hot main"));
  const std::size_t fold = text.find("<details>");
  ASSERT_NE(fold, std::string::npos);
  EXPECT_LT(text.find("<code>hot</code>"), fold);
  EXPECT_GT(text.find("<code>calm</code>"), fold);
  EXPECT_GT(text.find("swarmperf gate --base abc"), fold);
  EXPECT_TRUE(text.ends_with("</details>\n"));
}

TEST(Markdown, ShowsTheFirstOfSeveralCommandsAndFoldsTheOthers) {
  Verdict slower = verdict("slower", "hot");
  slower.fresh_pairs = 12;
  GatePage page = page_with({slower});
  page.next = {{"Find the function", "swarmperf profile hot"}, {"If intended", "swarmperf accept hot"}};
  const std::string text = markdown(page, comment_limit_bytes);
  EXPECT_LT(text.find("swarmperf profile hot"), text.find("<details>"));
  EXPECT_GT(text.find("swarmperf accept hot"), text.find("<details>"));
  EXPECT_THAT(text, HasSubstr("| 8 + 12 |")) << "of both measurements";
}

TEST(Markdown, WhatBecameFasterIsNewsTooAndNoFunctionIsGuessed) {
  Verdict slower = verdict("slower", "BM_CountVowels"), faster = verdict("faster", "BM_Split", -0.4);
  slower.changed_functions = {"count_vowels", "std::string::~string"};
  GatePage page = page_with({slower, faster, verdict("same", "calm", 0)});
  page.headline = "Gate failed: BM_CountVowels takes 2.9 times as long @ann <b>";
  const std::string text = markdown(page, comment_limit_bytes);
  EXPECT_THAT(text, HasSubstr("### Gate failed: BM_CountVowels takes 2.9 times as long &#64;&#8203;ann &#60;b&#62;\n"));
  EXPECT_THAT(text, testing::Not(HasSubstr("count_vowels")));
  EXPECT_THAT(text, HasSubstr("| ▼ faster | <code>BM_Split</code> | -33.0 % | 1.000 µs → 670.3 ns |\n"));
  EXPECT_LT(text.find("BM_Split"), text.find("<details>"));
}

TEST(Markdown, WhatStopsAGateOrChangesItsPolicyIsNotFolded) {
  Verdict broken = verdict("failed", "broken");
  broken.note = {harness::Reason::unknown, "signal 11"};
  GatePage page = page_with({broken, verdict("same", "calm", 0)});
  page.findings = {{"P402", "bench.toml", "edited", Urgency::urgent}, {"W120", "calm", "warm-up"}};
  const std::string text = markdown(page, comment_limit_bytes);
  const std::size_t fold = text.find("<details>");
  EXPECT_LT(text.find("<code>broken</code>: failed. signal 11"), fold);
  EXPECT_LT(text.find("P402"), fold);
  EXPECT_GT(text.find("W120"), fold);
}

TEST(Headline, SaysWhatDecidesTheGate) {
  Verdict accepted = verdict("slower", "a"), open = verdict("unsure", "a", 0.02);
  accepted.accepted = {"ann"};
  open.withholds = true;
  Verdict large = verdict("unsure", "a", std::log(4));
  large.withholds = true;
  const struct {
    Result result;
    std::vector<Verdict> verdicts;
    const char* text;
  } cases[] = {
      {Result::slower,
       {verdict("slower", "a"), verdict("slower", "b", std::log(2.9)), verdict("slower", "d"), verdict("same", "c")},
       "Gate failed: b takes 2.9 times as long, and 2 others are slower"},
      {Result::slower, {verdict("slower", "a"), verdict("same", "b")}, "Gate failed: a is 22 % slower"},
      {Result::slower,
       {verdict("slower", "a"), verdict("slower", "b")},
       "Gate failed: a is 22 % slower, and 1 other is slower"},
      {Result::not_run,
       {verdict("failed", "a"), verdict("slower", "b")},
       "Gate failed: a did not run, b is 22 % slower"},
      {Result::incomparable,
       {verdict("missing", "a"), verdict("same", "b")},
       "Gate failed: 1 of 2 benchmarks cannot be compared"},
      {Result::unsure, {open, verdict("same", "b")}, "No verdict: 1 of 2 benchmarks is unsure"},
      {Result::unchecked, {verdict("slower", "a")}, "No verdict: the self-check of this session failed"},
      {Result::unmeasured, {}, "No verdict: nothing was measured"},
      {Result::unbuilt, {}, "No verdict: a version did not build"},
      {Result::passed,
       {verdict("same", "a"), verdict("faster", "b", std::log(0.67)), verdict("same", "c")},
       "Gate passed: b is 33 % faster, 2 same"},
      {Result::passed, {verdict("same", "a"), verdict("same", "b")}, "Gate passed: none of 2 benchmarks is slower"},
      {Result::passed, {verdict("same", "a")}, "Gate passed: the benchmark is not slower"},
      {Result::passed,
       {verdict("same", "a"), verdict("unsure", "b", 0.045)},
       "Gate passed: no slowdown was found, but 1 of 2 benchmarks is too noisy to judge; it's at most 6 % slower"},
      {Result::passed,
       {verdict("same", "a"), verdict("unsure", "b", 0.045), verdict("unsure", "c", -0.045)},
       "Gate passed: no slowdown was found, but 1 of 3 benchmarks is too noisy to judge; it's at most 6 % slower; 1 "
       "more can only be the same or faster"},
      {Result::passed,
       {verdict("same", "a"), verdict("unsure", "b", std::log(0.25))},
       "Gate passed: none of 2 benchmarks is slower; b is 4.0 times as fast (not confirmed)"},
      {Result::unsure,
       {large, verdict("same", "b")},
       "No verdict: a takes 4.0 times as long (not confirmed), 1 of 2 benchmarks is unsure"},
      {Result::slower,
       {large, verdict("slower", "b")},
       "Gate failed: b is 22 % slower; a takes 4.0 times as long (not confirmed)"},
      {Result::accepted, {accepted, verdict("same", "b")}, "Gate passed: a is 22 % slower, as accepted"},
      {Result::only_new,
       {verdict("new", "a"), verdict("new", "b")},
       "Gate passed: all 2 benchmarks are new, so there is nothing to compare with"},
  };
  for (const auto& c : cases) EXPECT_EQ(headline(c.result, c.verdicts), c.text);
  const std::vector<Verdict> same = {verdict("same", "a")},
                             since_release = {verdict("slower", "a"), verdict("same", "b")};
  EXPECT_EQ(headline(Result::slower_than_release, same, since_release),
            "Gate failed: since the last release, a is 22 % slower");
  EXPECT_EQ(reason(Result::slower_than_release, same, since_release), "since the last release, a is 22 % slower");
}

TEST(Headline, OfAComparisonThatFailsNothing) {
  const auto one_pair = [](double ratio) {
    Verdict v = verdict("unsure", "b", std::log(ratio));
    v.lo.reset(), v.hi.reset();
    v.pairs = 1;
    return v;
  };
  Verdict cold_jvm = one_pair(0.64);
  cold_jvm.series.lane = "jvm";
  Verdict refuted = verdict("unsure", "b");  // by new pairs
  refuted.confirmed = false;
  const struct {
    std::vector<Verdict> verdicts;
    const char* text;
  } cases[] = {
      {{verdict("slower", "a"), verdict("faster", "b", std::log(0.25)), verdict("same", "c")},
       "a is 22 % slower; b is 4.0 times as fast"},
      {{verdict("slower", "a")}, "a is 22 % slower"},
      {{verdict("faster", "b", std::log(0.67)), verdict("same", "a"), verdict("unsure", "c", 0.02)},
       "b is 33 % faster, 1 same, 1 unsure"},
      {{verdict("faster", "b", std::log(0.67)), verdict("same", "a"), verdict("unsure", "c")},
       "b is 33 % faster, 1 same, 1 unsure; c is 22 % slower (not confirmed)"},
      {{verdict("same", "a"), verdict("failed", "b")}, "1 did not run"},
      {{verdict("same", "a"), verdict("same", "b")}, "No change was found"},
      {{verdict("same", "a"), verdict("unsure", "b", 0.02)}, "No change was found, but 1 of 2 benchmarks is unsure"},
      {{verdict("unsure", "a", 0.02), verdict("unsure", "b", 0.02)}, "No answer: all 2 benchmarks are unsure"},
      {{verdict("same", "a"), one_pair(4)}, "b takes 4.0 times as long (not confirmed), 1 of 2 benchmarks is unsure"},
      {{verdict("same", "a"), one_pair(1.3)}, "No change was found, but 1 of 2 benchmarks is unsure"},
      {{verdict("same", "a"), cold_jvm}, "No change was found, but 1 of 2 benchmarks is unsure"},
      {{verdict("same", "a"), refuted}, "No change was found, but 1 of 2 benchmarks is unsure"},
      {{}, "Nothing was compared"},
  };
  for (const auto& c : cases) EXPECT_EQ(summary(c.verdicts), c.text);
}

TEST(Headline, NamesAreOneLineOfText) {
  const std::string text =
      headline(Result::slower, std::vector{verdict("slower", "a\nb\x1b[2J" + std::string(200, 'x'))});
  EXPECT_EQ(text.find_first_of("\n\x1b"), std::string::npos);
  EXPECT_LT(text.size(), 160U);
  EXPECT_TRUE(text.ends_with("… is 22 % slower")) << text;
}

// The size of a change, as somebody would say it.
TEST(Effect, FitsWhatWasMeasured) {
  const auto told = [](double change, double base, auto set) {
    Verdict v = verdict(change > 0 ? "slower" : "faster", "x", change);
    v.base_median = base;
    set(v);
    return effect_text(v);
  };
  const auto time = [](Verdict&) {};
  const auto bytes = [](Verdict& v) { v.series.kind = "bytes"; };
  const auto memory = [](Verdict& v) { v.series.kind = "bytes", v.series.metric = "memory"; };
  const auto instructions = [](Verdict& v) {
    v.series.kind = "count", v.series.mode = "insn", v.series.metric = v.series.unit = "instructions";
  };
  const auto throughput = [](Verdict& v) { v.series.kind = "count", v.series.unit = "1/s", v.series.better = "more"; };
  const auto score = [](Verdict& v) { v.series.kind = "count", v.series.unit = "points"; };
  EXPECT_EQ(told(std::log(1.052), 1, time), "is 5.2 % slower");
  EXPECT_EQ(told(std::log(14.6), 1, time), "takes 15 times as long");
  EXPECT_EQ(told(std::log(1 / 4360.0), 1, time), "is 4360 times as fast");
  EXPECT_EQ(told(std::log(1.2), 1, bytes), "is 20 % larger");
  EXPECT_EQ(told(std::log(3), 1, bytes), "is 3.0 times as large");
  EXPECT_EQ(told(std::log(4), 1, memory), "needs 4.0 times the memory");
  EXPECT_EQ(told(std::log(0.8), 1, memory), "needs 20 % less memory");
  EXPECT_EQ(told(200, 1000, instructions), "needs 20 % more instructions");
  EXPECT_EQ(told(-100, 1000, instructions), "needs 10 % fewer instructions");
  EXPECT_EQ(told(12, 0, instructions), "is slower (+12 instructions)");
  EXPECT_EQ(told(300, 1000, throughput), "is 43 % slower");
  EXPECT_EQ(told(-1500, 1000, throughput), "is 2.5 times as fast");
  EXPECT_EQ(told(5, 100, score), "is 5.0 % higher");
  EXPECT_EQ(told(5, 0, score), "is higher (+5 points)");
  const auto accuracy = [](Verdict& v) { v.series.kind = "share", v.series.unit = "1", v.series.better = "more"; };
  EXPECT_EQ(told(0.02, 0.9, accuracy), "is lower (-2.0 points)");
}

TEST(ChangeText, SaysHowManyTimesWherePerCentWouldNot) {
  const Series time;
  EXPECT_EQ(change_text(std::log(1 / 4360.0), time), "4360x faster");
  EXPECT_EQ(change_text(std::log(250), time), "250x slower");
  EXPECT_EQ(change_text(std::log(1 / 50.0), time), "-98.0 %");
  Series rate;
  rate.kind = "count", rate.unit = "1/s", rate.better = "more";
  EXPECT_EQ(change_text(999, rate, 1000), "1000x less");
}

TEST(Headline, SaysWhyToTrustIt) {
  Verdict slower = verdict("slower", "a"), same = verdict("same", "b", 0);
  slower.pairing = same.pairing = "twin";
  slower.confirmed = true;
  slower.fresh_pairs = 20;
  same.pairs = 16;
  same.detectable = 0.04;
  EXPECT_EQ(grounds(std::vector{slower, same}),
            "1 slower, 1 same. Measured side by side, then confirmed with 20 new pairs. Tolerance: 5 %.");
  slower.fresh_pairs.reset();
  EXPECT_EQ(grounds(std::vector{slower, same}),
            "1 slower, 1 same. Measured side by side, then confirmed in a second session. Tolerance: 5 %.");
  slower.verdict = "same";
  EXPECT_EQ(grounds(std::vector{slower, same}),
            "Measured side by side, in 8 to 16 pairs. Changes of about 4.1 % could be seen. Tolerance: 5 %.");
  EXPECT_EQ(grounds({}), "");
  same.unmeasured = Unmeasured::unchanged_code;
  EXPECT_EQ(grounds(std::vector{same}), "Nothing was measured, because the benchmarked code is unchanged.");
}

TEST(Markdown, ARowStaysARowWhateverTheNamesSay) {
  const std::string evil = "x | y\n\n</details><script>`\n| slower | " + std::string(10000, '`');
  Verdict v = verdict("slower", evil);
  v.series.lane = evil;
  v.note = {harness::Reason::unknown, evil};
  GatePage page = page_with({v});
  page.findings = {{"P405", evil, evil}};
  page.base = evil;
  const std::string text = markdown(page, comment_limit_bytes);
  EXPECT_EQ(count(text, "</details>"), 2u);
  EXPECT_THAT(text, Not(HasSubstr("<script>")));
  EXPECT_LT(text.size(), 20000u);
  std::size_t rows = 0;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with("|")) continue;
    ++rows;
    EXPECT_TRUE(count(line, "|") == 5u || count(line, "|") == 10u) << "what changed, and all results: " << line;
  }
  EXPECT_EQ(rows, 6u) << "head, rule, one row";
}

TEST(Markdown, KeepsBelowTheLimitAndSaysWhatWasCut) {
  std::vector<Verdict> verdicts;
  for (int i = 0; i < 3000; ++i) verdicts.push_back(verdict(i < 1500 ? "slower" : "same", "b" + std::to_string(i)));
  GatePage page = page_with(verdicts);
  for (int i = 0; i < 1000; ++i) page.findings.push_back({"W120", "b", std::string(200, '|')});
  const std::string text = markdown(page, comment_limit_bytes);
  EXPECT_LT(text.size(), comment_limit_bytes);
  EXPECT_GT(text.size(), comment_limit_bytes / 2);
  const std::regex cut("([0-9]+) more changed rows did not fit");
  std::smatch found;
  ASSERT_TRUE(std::regex_search(text, found, cut));
  EXPECT_EQ(std::stoul(found[1]) + count(text, " | **+"), 1500u) << "told or counted";
  EXPECT_THAT(text, HasSubstr("more findings did not fit"));
  EXPECT_THAT(text, HasSubstr("swarmperf gate --base abc"));
  EXPECT_TRUE(text.ends_with("</details>\n"));
  EXPECT_LT(markdown(page, summary_limit_bytes).size(), summary_limit_bytes);
}

TEST(Markdown, AnErrorIsAPageToo) {
  const std::string text = markdown_error("NO VERDICT, exit 6", std::string(1000000, '<'), comment_limit_bytes);
  EXPECT_TRUE(text.starts_with(markdown_marker));
  EXPECT_THAT(text, HasSubstr("### NO VERDICT, exit 6\n"));
  EXPECT_LT(text.size(), comment_limit_bytes);
}

TEST(Annotations, NineOfAKindAndACount) {
  std::vector<Verdict> verdicts;
  for (int i = 0; i < 25; ++i) verdicts.push_back(verdict("slower", "s" + std::to_string(i)));
  for (int i = 0; i < 9; ++i) verdicts.push_back(verdict("faster", "f" + std::to_string(i)));
  for (int i = 0; i < 4; ++i) verdicts.push_back(verdict("same", "e" + std::to_string(i)));
  GatePage page = page_with(verdicts);
  page.findings = {{"P402", "bench.toml", "edited", Urgency::urgent}, {"W120", "b", "iterations differ"}};
  const std::string text = annotations(page);
  EXPECT_EQ(count(text, "::error "), 10u);
  EXPECT_THAT(text, HasSubstr("s0"));
  EXPECT_THAT(text, HasSubstr("and 16 more"));
  EXPECT_EQ(count(text, "::notice "), 9u);
  EXPECT_EQ(count(text, "::warning "), 1u);
  EXPECT_THAT(text, HasSubstr("::warning file=bench.toml,title=P402%3A bench.toml::edited\n"));
}

TEST(Annotations, PointToTheDeclarationInsideTheRepository) {
  const struct {
    const char *source, *place;
  } cases[] = {{"src/a.cpp:12", "file=src/a.cpp,line=12,"},
               {"a,b:c.cpp:3", "file=a%2Cb%3Ac.cpp,line=3,"},
               {"/usr/a.cpp:12", ""},
               {"a.cpp", ""},
               {"a.cpp:x", ""},
               {"", ""}};
  for (const auto& c : cases) {
    Verdict v = verdict("failed", "b");
    v.source = c.source;
    EXPECT_TRUE(annotations(page_with({v})).starts_with(std::string("::error ") + c.place + "title=")) << c.source;
  }
}

TEST(Annotations, OneCommandPerLineWhateverTheNamesSay) {
  Verdict v = verdict("slower", "x\n::add-mask::y\r%0A\xff");
  v.note = {harness::Reason::unknown, v.series.benchmark};
  v.source = "a\nb.cpp:1";
  const std::string text = annotations(page_with({v}));
  EXPECT_EQ(count(text, "\n"), 1u);
  EXPECT_EQ(count(text, "\r"), 0u);
  EXPECT_THAT(text, HasSubstr("%0A::add-mask::y%0D%250A\uFFFD"));
  EXPECT_EQ(count(annotation_error("NO VERDICT, exit 6", "a\nb"), "\n"), 1u);
  Verdict accepted = verdict("slower", "b");
  accepted.accepted = {"ann"};
  EXPECT_TRUE(annotations(page_with({accepted})).starts_with("::warning "));
}

}  // namespace
}  // namespace harness
