// Shows an agent that other processes reach by name, and one whose messages and state outlive its process.
//   example_remote_agents           starts its own NATS server, and runs both sides in this process
//   example_remote_agents URL       uses the server at that address
#include <iostream>

#include "workloads/runtime/remote/local_server.h"
#include "workloads/runtime/remote/remote.h"

using namespace workloads::agents;
using namespace std::chrono_literals;

Agent echo(Context& self) {
  while (Message message = co_await self.receive()) self.reply(message, message.body());
}

Agent count_visits(Context& self, Remote remote) {
  Journal journal = co_await Journal::stand_by(self, remote, "visits");
  for (int count = journal.state().empty() ? 0 : std::stoi(journal.state());;) {
    co_await journal.next(self);                           // waits for a message
    co_await journal.save(self, std::to_string(++count));  // now the count survives a kill
    self.send(remote.address_of("door"), "visit " + std::to_string(count));
  }
}

Agent visit(Context& self, Remote remote, System* system) {
  Message answer = co_await self.ask(remote.address_of("echo"), "hello", 1s);
  std::cout << (answer ? answer.body() : "no answer") << '\n';

  remote.share("door", self.address());
  co_await remote.post(self, "visits", "", 5s);  // stored on return, even if nobody is reading yet
  const Message count = co_await self.receive(5s);
  std::cout << (count ? count.body() : "nobody counts") << '\n';
  system->stop();  // a system with a shared agent would keep waiting for messages
}

int main(int argc, char** argv) {
  try {
    std::optional<LocalServer> own;
    if (argc < 2) own.emplace();
    const std::string server = own ? own->url() : argv[1];

    System one, other;  // in real use, two processes or two machines
    const Remote remote(one, {.server = server});
    remote.share("echo", one.spawn(echo));
    one.spawn(count_visits, remote);

    const Remote elsewhere(other, {.server = server});
    other.spawn(visit, elsewhere, &other);
    other.run();
  } catch (const RemoteError& e) {
    std::cerr << e.what() << '\n';
    return 1;
  }
}
