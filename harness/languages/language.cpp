// Lists the languages. The engine reaches their code only through these descriptions.
#include "harness/process/language.h"

#include <algorithm>

namespace harness {

// Each function is defined in its language's folder. Languages can't register themselves, because the linker drops the
// objects of a static library that nothing refers to.
Language describe_cpp();
Language describe_go();
Language describe_java();
Language describe_javascript();
Language describe_python();
Language describe_rust();

const std::vector<Language>& all_languages() {
  static const std::vector<Language> all = {describe_python(), describe_javascript(), describe_rust(),
                                            describe_go(),     describe_java(),       describe_cpp()};
  return all;
}

bool Language::is_source_or_header(const std::filesystem::path& file) const {
  const std::string ending = file.extension();
  return std::ranges::count(source_endings, std::string_view(ending)) > 0 ||
         std::ranges::count(header_endings, std::string_view(ending)) > 0;
}

const Language& language_of(SuiteKind kind) {
  for (const Language& language : all_languages()) {
    if (std::ranges::count(language.tools, kind, &BenchmarkTool::kind) > 0) return language;
  }
  static const Language unknown;
  return unknown;
}

const BenchmarkTool& tool_of(SuiteKind kind) {
  for (const BenchmarkTool& tool : language_of(kind).tools) {
    if (tool.kind == kind) return tool;
  }
  static const BenchmarkTool unknown;
  return unknown;
}

bool names_program(const std::vector<std::string>& words, std::string_view program) {
  return std::ranges::any_of(words, [&](const std::filesystem::path& word) { return word.filename() == program; });
}

}  // namespace harness
