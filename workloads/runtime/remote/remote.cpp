#include "workloads/runtime/remote/remote.h"

#include <algorithm>

#include "workloads/runtime/remote/link.h"

namespace workloads::agents {

const std::string& checked_name(const std::string& name) {
  const auto is_allowed = [](unsigned char c) { return std::isalnum(c) || c == '-' || c == '_' || c == '/'; };
  if (name.empty() || name.size() > 200 || !std::all_of(name.begin(), name.end(), is_allowed))
    throw RemoteError("'" + name + "' isn't a valid name; use 1 to 200 letters, digits and -_/");
  return name;
}

Remote::Remote(System& system, const RemoteOptions& options) : link_(Link::make(system.core(), options)) {}

void Remote::share(const std::string& name, Address agent) const { link_->share(name, agent); }
void Remote::withdraw(const std::string& name) const { link_->withdraw(name); }
Address Remote::address_of(const std::string& name) const { return link_->address_of(name); }

Task<std::unique_ptr<ServerResponse>> ask_server(Context& self, std::shared_ptr<Link> link, std::string subject,
                                                 std::string body, std::vector<Header> headers, Duration timeout) {
  self.throw_if_dismissed();
  const std::uint64_t ticket = self.new_ticket();
  link->request(self, ticket, subject, body, headers);
  std::unique_ptr<TicketMessage> response = co_await CancellableWait(self, ticket, timeout);
  co_return std::unique_ptr<ServerResponse>(static_cast<ServerResponse*>(response.release()));
}

}  // namespace workloads::agents
