// prompt_savings TRACE...: prints how many tokens ten agents save on published request traces, for several cache sizes.
// A trace is in the Mooncake project's format: one JSON object per line, with input_length and hash_ids (one id for
// each 512 tokens).
#include <cstdio>
#include <fstream>
#include <nlohmann/json.hpp>

#include "workloads/runtime/prompts/savings.h"

namespace {

using workloads::prompts::Prompt;

std::vector<Prompt> read_trace(const char* file) {
  std::ifstream lines(file);
  if (!lines) throw std::runtime_error("cannot be read");
  std::vector<Prompt> trace;
  std::size_t number = 0;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    if (line.find_first_not_of(" \t\r") == std::string::npos) continue;
    try {
      const auto request = nlohmann::json::parse(line);
      trace.push_back({request.at("input_length"), request.at("hash_ids")});
    } catch (const nlohmann::json::exception&) {
      throw std::runtime_error("line " + std::to_string(number) + " is no request; want input_length and hash_ids");
    }
  }
  if (trace.empty()) throw std::runtime_error("has no requests");
  return trace;
}

void print_savings(const char* file) {
  const std::vector<Prompt> trace = read_trace(file);
  std::printf("%s: %zu requests; per cent of their tokens that are not computed again, by ten agents\n\n", file,
              trace.size());
  std::printf(
      "| memory of all, million tokens | never forgotten | one shared memory | routed | at random | busiest agent |\n");
  std::printf("|--:|--:|--:|--:|--:|--:|\n");
  for (const std::uint64_t millions : {1, 4, 16, 64}) {
    const auto result = workloads::prompts::savings(trace, 10, millions * 1'000'000);
    std::printf("| %d | %.1f | %.1f | %.1f | %.1f | %.2f of the average |\n", int(millions), 100 * result.most,
                100 * result.shared, 100 * result.routed, 100 * result.random, result.busiest);
  }
}

}  // namespace

int main(int count, char** arguments) {
  if (count < 2) {
    std::fputs("usage: prompt_savings TRACE.jsonl...\n", stderr);
    return 2;
  }
  for (int i = 1; i < count; ++i) {
    try {
      print_savings(arguments[i]);
    } catch (const std::runtime_error& error) {
      std::fprintf(stderr, "prompt_savings: %s: %s\n", arguments[i], error.what());
      return 2;
    }
  }
}
