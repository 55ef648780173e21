// Tests which benchmarks of a WebAssembly module an edit affects. The object files are generated here, function by
// function, so that each test knows the call graph.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>
#include <set>

#include "harness/binary/wasm_object.h"
#include "harness/impact/reachability.h"

namespace harness {
namespace {

std::string leb(std::uint64_t value) {
  std::string out;
  for (; value > 0x7f; value >>= 7) out += char(value | 0x80);
  return out + char(value);
}
std::string length_prefixed(const std::string& text) { return leb(text.size()) + text; }
std::string section(char id, const std::string& content) { return id + length_prefixed(content); }
std::string custom(const std::string& name, const std::string& content) {
  return section(0, length_prefixed(name) + content);
}

struct Function {
  std::set<int> calls;
  int constant = 1;
};

// A program has functions that call each other, and one constructor for each source, which refers to the source's path
// and to its benchmark functions.
struct Program {
  std::vector<Function> functions;
  std::vector<std::set<int>> sources;

  static std::string path(std::size_t source) { return "bench/" + std::to_string(source) + ".cpp"; }

  std::set<int> run_by(std::size_t source) const {
    std::set<int> found = sources[source];
    for (std::vector<int> left(found.begin(), found.end()); !left.empty();) {
      const int function = left.back();
      left.pop_back();
      for (const int called : functions[std::size_t(function)].calls) {
        if (found.insert(called).second) left.push_back(called);
      }
    }
    return found;
  }

  std::string object() const {
    const std::size_t count = functions.size() + sources.size();
    std::string code = leb(count), code_references, data = leb(sources.size()), segments, symbols, constructors;
    std::uint64_t reference_count = 0;
    const auto refer = [&](std::string& body, std::size_t begin, char type, std::uint64_t symbol) {
      code_references += type + leb(begin + body.size()) + leb(symbol) + (type == 4 ? leb(0) : "");
      body += std::string("\x80\x80\x80\x80\0", 5);
      ++reference_count;
    };
    for (std::size_t i = 0; i < count; ++i) {
      const bool is_constructor = i >= functions.size();
      const std::set<int>& called = is_constructor ? sources[i - functions.size()] : functions[i].calls;
      const std::size_t begin = code.size() + 1;  // after a size of one byte
      std::string body(1, '\0');                  // no locals
      if (!is_constructor) body += std::string("\x41") + char(functions[i].constant) + '\x1a';
      for (const int function : called) {
        body += is_constructor ? '\x41' : '\x10';  // its table index, or a call
        refer(body, begin, is_constructor ? 1 : 0, std::uint64_t(function));
        if (is_constructor) body += '\x1a';
      }
      if (is_constructor) {
        body += '\x41';
        refer(body, begin, 4, count + i - functions.size());
        body += '\x1a';
      }
      body += '\x0b';
      EXPECT_LT(body.size(), 128u);
      code += length_prefixed(body);
      symbols += std::string(1, '\0') + char(i % 2 == 0 ? 0 : 2) + leb(i) + length_prefixed("f" + std::to_string(i));
    }
    for (std::size_t i = 0; i < sources.size(); ++i) {
      const std::string text = path(i) + '\0';
      data += std::string("\0\x41\0\x0b", 4) + length_prefixed(text);
      segments += length_prefixed(".rodata..L.str") + leb(0) + leb(1);
      symbols += '\1' + leb(2) + length_prefixed(".L.str") + leb(i) + leb(0) + leb(text.size());
      constructors += leb(65535) + leb(functions.size() + i);
    }
    std::string types(count, '\0');
    return std::string(wasm_start) + std::string("\1\0\0\0", 4) + section(1, std::string("\1\x60\0\0", 4)) +
           section(3, leb(count) + types) + section(10, code) + section(11, data) +
           custom("linking", leb(2) + section(5, leb(sources.size()) + segments) +
                                 section(6, leb(sources.size()) + constructors) +
                                 section(8, leb(count + sources.size()) + symbols)) +
           custom("reloc.CODE", leb(2) + leb(reference_count) + code_references);
  }
};

Program random_program(std::mt19937& random) {
  const auto random_below = [&](int limit) { return int(random() % unsigned(limit)); };
  Program program;
  program.functions.resize(4 + std::size_t(random_below(40)));
  program.sources.resize(1 + std::size_t(random_below(5)));
  const int count = int(program.functions.size());
  for (Function& function : program.functions) {
    for (int calls = random_below(3); calls > 0; --calls) function.calls.insert(random_below(count));
  }
  for (std::set<int>& source : program.sources) source.insert(random_below(count));
  return program;
}

Reachability reach_of(const Program& program) {
  CodeGraph graph;
  EXPECT_EQ(graph.add("a.o", program.object()), "");
  graph.join();
  return Reachability(CodeGraph::read(graph.text()));
}

CodeHash identity(const Reachability& reach, std::size_t source) {
  const auto entry_points = reach.declared_in(Program::path(source) + ":7");
  EXPECT_FALSE(entry_points.empty());
  return reach.identity(entry_points);
}

TEST(WasmGraph, AnEditAffectsOnlySourcesWhoseBenchmarksRunIt) {
  std::mt19937 random(35);
  for (int trial_index = 0; trial_index < 200; ++trial_index) {
    Program program = random_program(random);
    const Reachability before = reach_of(program);
    const int edited = int(random() % program.functions.size());
    program.functions[std::size_t(edited)].constant = 2;
    const Reachability after = reach_of(program);
    for (std::size_t source = 0; source < program.sources.size(); ++source) {
      EXPECT_EQ(identity(before, source) != identity(after, source), program.run_by(source).contains(edited))
          << "turn " << trial_index << ", source " << source;
    }
  }
}

TEST(WasmGraph, ASecondCallerChangesInlining) {
  Program program{.functions = {{.calls = {1}}, {}, {}, {}}, .sources = {{0}, {2}}};
  const Reachability before = reach_of(program);
  program.functions[3].calls = {1};  // This function is unreachable.
  EXPECT_EQ(identity(before, 0), identity(reach_of(program), 0));
  program.functions[2].calls = {1};
  EXPECT_NE(identity(before, 0), identity(reach_of(program), 0));
}

TEST(WasmGraph, NamesTheChangedFunction) {
  Program program{.functions = {{.calls = {1}}, {}}, .sources = {{0}}};
  const Reachability before = reach_of(program);
  program.functions[1].constant = 5;
  const Reachability after = reach_of(program);
  EXPECT_THAT(after.changed_since(before, after.declared_in("bench/0.cpp:1")), testing::ElementsAre("f1"));
}

TEST(WasmGraph, RejectsLinkedAndDamagedFiles) {
  const std::string head = std::string(wasm_start) + std::string("\1\0\0\0", 4);
  CodeGraph graph;
  EXPECT_EQ(graph.add("a.wasm", head), "a.wasm is a linked WebAssembly module, whose functions have no names");
  EXPECT_EQ(graph.add("a.o", wasm_start), "a.o is a damaged WebAssembly file");
  EXPECT_EQ(graph.add("a.o", head + "\1\xff\xff\xff\xff\x0f"), "a.o is a damaged WebAssembly file");
}

TEST(WasmGraph, SurvivesCorruptObjectFiles) {
  std::mt19937 random(53);
  for (int trial_index = 0; trial_index < 2000; ++trial_index) {
    std::string object = random_program(random).object();
    if (trial_index % 4 == 0) object.resize(random() % object.size());
    for (int left = int(random() % 4); left > 0 && object.size() > 8; --left)
      object[8 + random() % (object.size() - 8)] = char(random());
    CodeGraph graph;
    graph.add("a.o", object);
    graph.join();
    EXPECT_NO_THROW(CodeGraph::read(graph.text()));
  }
}

}  // namespace
}  // namespace harness
