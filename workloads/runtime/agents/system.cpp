#include "workloads/runtime/agents/system.h"

#include <future>

#include "workloads/runtime/agents/core.h"

namespace workloads::agents {
namespace {

using Reply = std::optional<std::string>;

Agent ask_on_behalf(Context& self, Address to, std::string body, Duration timeout,
                    std::shared_ptr<std::promise<Reply>> answer) {
  Message message = co_await self.ask(to, std::move(body), timeout);
  answer->set_value(message ? Reply(message.take()) : std::nullopt);
}

}  // namespace

System::System(SystemOptions options) : core_(std::make_unique<Core>(std::move(options))) {}

// A hung thread may resume at any time and access the core, so in that case the core is leaked deliberately.
System::~System() {
  core_->close();
  if (core_->lost_threads() > 0) (void)core_.release();
}

Address System::begin(const SpawnOptions& options, std::shared_ptr<Behaviour> behaviour) {
  return core_->spawn(options, std::move(behaviour), core_->home_here());
}

void System::send(Address to, std::string body) {
  if (!core_->send(std::make_unique<TextMessage>(Kind::message, nobody, to, 0, std::move(body)))) throw MailboxFull();
}

std::optional<std::string> System::ask(Address to, std::string body, Duration timeout) {
  auto answer = std::make_shared<std::promise<Reply>>();
  std::future<Reply> future = answer->get_future();
  core_->spawn_own(behaviour(ask_on_behalf, to, std::move(body), timeout, std::move(answer)));
  if (core_->caller_works()) core_->run();
  return future.get();
}

void System::dismiss(Address agent) { core_->send(std::make_unique<TicketMessage>(Kind::dismissal, nobody, agent, 0)); }

void System::run() { core_->run(); }
void System::stop() { core_->stop(); }
std::size_t System::agents() const { return core_->agents(); }
std::size_t System::failed() const { return core_->failed(); }

}  // namespace workloads::agents
