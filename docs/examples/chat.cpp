// A chat with a language model. Ctrl-C cancels an answer, and the conversation continues. An empty line ends it.
//   example_chat http://127.0.0.1:8080/v1
#include <csignal>
#include <iostream>

#include "workloads/runtime/llm/conversation.h"

using namespace workloads::agents;

std::atomic<bool> is_interrupted{false};

// A signal handler can safely do little more than set a flag, so this agent polls it.
Agent watch_for_interrupts(Context& self, System* system, Address chat) {
  for (;;) {
    co_await self.sleep(std::chrono::milliseconds{50});
    if (is_interrupted.exchange(false)) system->dismiss(chat);
  }
}

Agent chat(Context& self, LanguageModel model) {
  const auto read = [] {
    std::string line;
    return std::getline(std::cin, line) ? line : "";
  };
  const auto show = [](const std::string& piece) { std::cout << piece << std::flush; };
  Conversation talk(self, model, {.hear = show});
  for (;;) {
    std::string question;
    {
      const CancelShield shield(self);           // Ctrl-C at the prompt doesn't end the chat.
      question = co_await self.elsewhere(read);  // blocks another thread, not the agents
    }
    if (question.empty()) co_return;
    self.stay();  // withdraws the dismissal that Ctrl-C caused
    try {
      co_await talk.ask(question);
    } catch (const ModelError& e) {
      std::cout << e.what();
    }
    std::cout << std::endl;
  }
}

int main(int count, char** arguments) {
  if (count != 2) {
    std::cerr << "usage: example_chat URL\n";
    return 2;
  }
  std::signal(SIGINT, [](int) { is_interrupted = true; });
  System system;
  const LanguageModel model(system, {.url = arguments[1]});
  const Address agent = system.spawn(chat, model);
  system.spawn({.background = true}, watch_for_interrupts, &system, agent);
  system.run();
  return system.failed() == 0 ? 0 : 1;
}
