// One agent for each file asks a language model for a summary. If you kill the program and start it again, it only
// requests the missing summaries.
//   example_summaries http://127.0.0.1:8080/v1 FILE...
#include <fstream>
#include <iostream>
#include <iterator>

#include "workloads/runtime/llm/language_model.h"

using namespace workloads::agents;
using namespace std::chrono_literals;

Agent summarise(Context& self, LanguageModel model, std::string file) {
  std::optional<std::string> summary = self.saved();  // set if an earlier process saved one
  if (!summary) {
    const auto read = [&file] {
      std::ifstream stream(file);
      return std::string(std::istreambuf_iterator<char>(stream), {});
    };
    const std::string text = co_await self.elsewhere(read);  // blocks another thread, not the agents
    const Prompt prompt{.said = {{"user", "Summarise this in one sentence:\n" + text}}};
    const Completion answer = co_await model.ask(self, prompt, 5min);
    co_await self.save(answer.text);  // now the summary survives a kill
    summary = answer.text;
  }
  std::cout << file + ": " + *summary + "\n" << std::flush;
}

int main(int count, char** arguments) {
  if (count < 3) {
    std::cerr << "usage: example_summaries URL FILE...\n";
    return 2;
  }
  System system({.records = "summaries.db"});
  const LanguageModel model(system, {.url = arguments[1], .calls = 8});
  for (int i = 2; i < count; ++i)
    system.spawn({.record = std::uint32_t(i)}, summarise, model, std::string(arguments[i]));
  system.run();
  return system.failed() == 0 ? 0 : 1;
}
