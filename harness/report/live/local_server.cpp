#include "harness/report/live/local_server.h"

#include <arpa/inet.h>
#include <event2/buffer.h>
#include <event2/event.h>
#include <event2/http.h>
#include <event2/keyvalq_struct.h>
#include <event2/listener.h>
#include <fmt/format.h>

#include <cerrno>
#include <cstring>
#include <utility>
#include <vector>

#include "harness/process/starting/interrupt.h"
#include "harness/support/error.h"
#include "harness/support/lower_case.h"

namespace live {
namespace {

using FindResource = std::function<Resource(const std::string& path)>;

bool is_for_this_machine(evhttp_request* request) {
  bool names_this_machine = false;
  for (const evkeyval* header = evhttp_request_get_input_headers(request)->tqh_first; header != nullptr;
       header = header->next.tqe_next) {
    if (harness::lower_case(header->key) != "host") continue;
    const std::string host = harness::lower_case(header->value), name = host.substr(0, host.find(':'));
    if (name != "127.0.0.1" && name != "localhost") return false;
    names_this_machine = true;
  }
  return names_this_machine;
}

Resource answer_to(evhttp_request* request, std::uint16_t port, const FindResource& find) {
  if (!is_for_this_machine(request))
    return {"text/plain", fmt::format("open this page as http://127.0.0.1:{}/\n", port), 403};
  const evhttp_cmd_type method = evhttp_request_get_command(request);
  if (method != EVHTTP_REQ_GET && method != EVHTTP_REQ_HEAD) return {"text/plain", "this page can only be read\n", 405};
  const std::string target = evhttp_request_get_uri(request);
  const Resource found = find(target.substr(0, target.find('?')));
  return found.type.empty() ? Resource{"text/plain", "there is only the page /\n", 404} : found;
}

void send_resource(evhttp_request* request, const Resource& resource) {
  evkeyvalq* const headers = evhttp_request_get_output_headers(request);
  evhttp_add_header(headers, "Content-Type", (resource.type + "; charset=utf-8").c_str());
  evhttp_add_header(headers, "Cache-Control", "no-store");
  evhttp_add_header(headers, "X-Content-Type-Options", "nosniff");
  evhttp_add_header(headers, "Referrer-Policy", "no-referrer");
  evhttp_add_header(headers, "Cross-Origin-Resource-Policy", "same-origin");
  evhttp_add_header(headers, "Content-Security-Policy",
                    "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; "
                    "connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'");
  if (evhttp_request_get_command(request) != EVHTTP_REQ_HEAD)
    evbuffer_add(evhttp_request_get_output_buffer(request), resource.body.data(), resource.body.size());
  evhttp_send_reply(request, resource.status, nullptr, nullptr);
}

}  // namespace

struct LocalServer::Library {
  std::unique_ptr<event_base, decltype(&event_base_free)> loop{event_base_new(), event_base_free};
  std::unique_ptr<evhttp, decltype(&evhttp_free)> http{evhttp_new(loop.get()), evhttp_free};
};

LocalServer::LocalServer(std::uint16_t port) : library_(std::make_unique<Library>()) {
  sockaddr_in address = {
      .sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}, .sin_zero = {}};
  auto* const generic_address = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof address;
  constexpr unsigned options = LEV_OPT_REUSEABLE | LEV_OPT_CLOSE_ON_EXEC | LEV_OPT_CLOSE_ON_FREE;
  evconnlistener* const listener =
      evconnlistener_new_bind(library_->loop.get(), nullptr, nullptr, options, SOMAXCONN, generic_address, int(size));
  if (listener == nullptr) {
    const std::string why =
        errno == EADDRINUSE ? "another program uses it; choose another one with --port" : std::strerror(errno);
    throw harness::Error(harness::Exit::usage, fmt::format("cannot serve a page on port {}: {}", port, why));
  }
  getsockname(evconnlistener_get_fd(listener), generic_address, &size);
  port_ = ntohs(address.sin_port);
  constexpr long max_request_bytes = 16 << 10;  // Browsers send 1-2 KiB, and more with other local pages' cookies.
  constexpr int idle_limit_s = 10;
  evhttp_bind_listener(library_->http.get(), listener);
  evhttp_set_max_headers_size(library_->http.get(), max_request_bytes);
  evhttp_set_max_body_size(library_->http.get(), max_request_bytes);
  evhttp_set_timeout(library_->http.get(), idle_limit_s);
}

LocalServer::~LocalServer() = default;

void LocalServer::serve(const FindResource& find) {
  // An exception mustn't pass through the library, so its callback only collects the requests.
  std::vector<evhttp_request*> requests;
  const auto collect = [](evhttp_request* request, void* all) {
    static_cast<std::vector<evhttp_request*>*>(all)->push_back(request);
  };
  evhttp_set_gencb(library_->http.get(), collect, &requests);
  const auto only_wake_up = [](evutil_socket_t, short, void*) {};
  event_base_once(library_->loop.get(), harness::interrupt_fd(), EV_READ, only_wake_up, nullptr, nullptr);
  while (true) {
    event_base_loop(library_->loop.get(), EVLOOP_ONCE);
    harness::throw_if_interrupted();
    for (evhttp_request* request : std::exchange(requests, {})) send_resource(request, answer_to(request, port_, find));
  }
}

}  // namespace live
