// Determines which benchmarks a change can reach. A benchmark's identity is a hash of everything reachable from it:
// code, constants, initial data, and the static constructors that write that data. Equal identities mean that the
// benchmark runs the same machine code on the same data, so it needn't be measured.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/binary/code_graph.h"

namespace harness {

class Reachability {
 public:
  explicit Reachability(CodeGraph graph);

  // Returns a benchmark's entry points: the Google Benchmark functions or fixture vtables that match its name or, if it
  // has a `source` ("file:line"), the constructors that register that file's benchmarks. If there is no match, returns
  // everything(), which may be empty.
  std::vector<std::uint32_t> beginnings_of(const std::string& benchmark, const std::string& source = "") const;
  // Returns the constructors that register the benchmarks of a file ("file:line"); empty if none does, or if main does.
  std::vector<std::uint32_t> declared_in(const std::string& source) const;
  // Returns the entry points of the whole executable: its static constructors and main.
  const std::vector<std::uint32_t>& everything() const { return starts_; }
  // Hashes everything that is reachable from the entry points.
  CodeHash identity(const std::vector<std::uint32_t>& entry_points) const;
  // Returns the demangled names of the reachable functions that are new or changed since `before`, nearest first.
  std::vector<std::string> changed_since(const Reachability& before,
                                         const std::vector<std::uint32_t>& entry_points) const;
  // Returns the reachable parts, including the code that initialises their data.
  std::vector<std::uint32_t> all_reached(const std::vector<std::uint32_t>& entry_points) const;
  // Returns the names of functions that run without being called from the entry points: constructors that write their
  // data, and callbacks of Google Benchmark, of shared libraries and of Go's start-up code.
  std::multiset<std::string> run_beside(const std::vector<std::uint32_t>& entry_points) const;
  const CodeGraph& graph() const { return graph_; }

 private:
  void find_benchmarks();
  void label_all();
  void find_setups();
  std::vector<std::uint32_t> touched_by(std::uint32_t start) const;
  std::vector<std::uint32_t> registered_as(const std::string& benchmark) const;
  // The result is in breadth-first order.
  std::vector<std::uint32_t> reached(const std::vector<std::uint32_t>& from, bool runs_benchmarks) const;
  // Returns a part's targets, with each global symbol replaced by all of its definitions.
  std::vector<std::uint32_t> referred_by(std::uint32_t part) const;

  CodeGraph graph_;
  std::vector<CodeHash> labels_;                         // hash of each part and its neighbours
  std::vector<bool> takes_state_;                        // functions that only run as part of a benchmark
  std::vector<bool> is_registered_;                      // the subset of takes_state_ that start-up code refers to
  std::multimap<std::string, std::uint32_t> functions_;  // functions that take a benchmark::State&, by plain name
  std::multimap<std::string, std::uint32_t> classes_;    // vtables of classes with such functions, by plain name
  std::vector<std::uint32_t> starts_;                    // static constructors and main
  std::vector<std::vector<std::uint32_t>> setups_;  // the parts that each of starts_ reaches before a benchmark runs
  std::multimap<std::uint32_t, std::size_t> setups_of_;  // indices into setups_, by the data that they can write
  std::vector<std::size_t> always_set_up_;               // setups whose side effects aren't visible in data
  std::vector<std::uint32_t> always_run_;                // callbacks that run with every benchmark
};

}  // namespace harness
