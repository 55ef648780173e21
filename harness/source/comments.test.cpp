// Tests that text is only removed if it's certain to be a comment.
#include "harness/source/comments.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(CommentLines, AreRemoved) {
  EXPECT_EQ(without_comment_lines("// Adds `a`.\n\n/**\n * And b.\n */\r\nlet c = a\n  // as a number\n  + b;"),
            "let c = a\n+ b;\n");
  EXPECT_EQ(without_comment_lines("/* a */ run();\nstop(); // b\n"), "/* a */ run();\nstop(); // b\n");
  EXPECT_EQ(without_comment_lines("// a\n/** `{__proto__: null}` */\n// b\n"), "");
}

TEST(CommentLines, AreKeptIfTheyMayBeData) {
  const std::string later = "\n  // a\n\n/* b */\n";
  for (const char* line : {"print(`", "print('`' + `", "print('\\"})
    EXPECT_EQ(without_comment_lines("// c\n" + (line + later)), line + later);
}

TEST(CommentLines, AreKeptIfTheyShareALineWithCode) {
  for (const char* text : {"a(); /* b\n// c */ d();\n", "/* a\n*/ b();\n", "/* a */ /* b\n*/ c();\n",
                           "a(); /* was:\n/* b(); */\nc();\n/* end */\n", "a(); /*/\n/* b */\nc();\n"})
    EXPECT_EQ(without_comment_lines(text), text);
}

TEST(CommentLines, AreKeptIfTheyAreToolDirectives) {
  for (const char* text : {"// @vitest-environment jsdom\n", "/**\n * @jsx h\n */\n", "/* @__PURE__ */\n"})
    EXPECT_EQ(without_comment_lines(text), text);
}

TEST(HashComments, AreOnlyRemovedOutsideOfStrings) {
  EXPECT_EQ(without_hash_comments("# a\n\nx = 1  # it's b\nif x:\n    # c\n    y = '#'\n", false),
            "x = 1\nif x:\n    y = '#'\n");
  for (const char* text : {"s = '''\n# a\n\n'''\n", "s = \"\\\" # a\"\n", "#!/usr/bin/python3\n"})
    EXPECT_EQ(without_hash_comments(text, false), text);
  for (const char* text : {"echo $# ${a#b}\n", "cat <<END\n# a\nEND\n", "awk '\n# a\n'\n"})
    EXPECT_EQ(without_hash_comments(text, true), text);
}

TEST(CommentLines, AreRemovedAfterATemplateThatEndsInItsLine) {
  for (const std::string code : {"a(`b ${c}`);\n", "a(\"'`\");\n", "a(`${b({c: `\"`})}\\\\`) / 2;\n"})
    EXPECT_EQ(without_comment_lines(code + "// d\n"), code);
  for (const char* text : {"a(`b ${`\n// c\n`}`);\n", "a(`\\`\n// c\n`);\n", "a(/`/, `\n// c\n`);\n"})
    EXPECT_EQ(without_comment_lines(text), text);
}

TEST(HashComments, DoNotBeginWithinAnFString) {
  const std::string text = "s = f\"{colours[\"#\"]}\" * 1000\n";
  EXPECT_EQ(without_hash_comments(text, false), text);
}

TEST(Docstrings, AreRemovedButOtherStringsStay) {
  EXPECT_EQ(without_descriptions(R"("""A shop."""
def total(items):
    """Adds
    them."""
    return sum(items)
)"),
            "def total(items):\n    return sum(items)\n");
  for (const char* text : {"queries = {'a':\n    \"\"\"SELECT 1\"\"\"\n}\n", "def a():\n    \"\"\"b\"\"\".join(c)\n",
                           "code = '''\ndef a():\n    \"\"\"b\"\"\"\n'''\n"})
    EXPECT_EQ(without_descriptions(text), text);
}

TEST(Annotations, AreRemovedFromTheHeadsOfOuterFunctions) {
  EXPECT_EQ(without_descriptions("def a(\n  b: dict[str, 'C'] = {1: ' '}, *c: int\n) -> tuple[int, int]:\n  pass\n"),
            "def a(b={1:' '},*c):\n  pass\n");
  EXPECT_EQ(without_descriptions("class A:\n  def b(c):\n    pass\n  async def d(e: int):\n    pass\n"),
            "class A:\n  def b(c):\n    pass\n  async def d(e):\n    pass\n");
  for (const char* text : {"def a():\n  def b(c: int):\n    pass\n", "code = '''\ndef a(b: int):\n'''\n",
                           "def a(b=lambda c: 1):\n  pass\n", "def a(b: int = '\\''):\n  pass\n", "def a(b: int"})
    EXPECT_EQ(without_descriptions(text), text);
}

}  // namespace
}  // namespace harness
