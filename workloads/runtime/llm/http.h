// An HTTP and HTTPS client for agents. A single thread does the I/O for all of them.
//
//   const HttpResponse response = co_await fetch(self, "https://shop.example/prices.json", 10s);
//   if (response.status == 200) std::cout << response.body;
//
// http.cpp and url.cpp are the runtime's only users of libcurl.
#pragma once

#include <concepts>
#include <deque>
#include <mutex>
#include <thread>
#include <vector>

#include "workloads/runtime/agents/core.h"

namespace workloads::agents {

// A request for fetch().
struct HttpRequest {
  std::string url, body = {};             // With a body, the request is a POST; otherwise it's a GET.
  std::vector<std::string> headers = {};  // "Name: value"
  std::string authorities = {};           // A file of CA certificates to trust, besides the system's.
  std::string method = {};                // Overrides GET or POST.
  // Whether the request is idempotent. If so, it's resent when a reused connection breaks before the response.
  // Requests with neither a body nor a method always count as repeatable.
  bool is_repeatable = false;
};
// The result of fetch().
struct HttpResponse {
  int status = 0;  // The HTTP status, such as 404.
  std::string body;
  std::string headers;  // The raw headers, one on each line.
  // Returns a header's value, or "" if it's missing. Names are case-insensitive.
  std::string header(std::string_view name) const;

  // Saved state refers to this name (typed.h).
  static constexpr const char* packed_name = "workloads::agents::HttpAnswer";
};
// Thrown if there is no response, or an incomplete one. The message has the address without its password and query.
struct HttpError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Returns the whole response, whatever its status. Throws HttpError. The request is cancelled if the agent is asked to
// end, and isn't sent if the agent has already been asked. `has_enough` is called with each piece of the body, and can
// return true to skip the rest.
Task<HttpResponse> fetch_from(Context& self, HttpRequest request, Duration timeout,
                              std::function<bool(std::string_view piece)> has_enough = {});
inline Task<HttpResponse> fetch(Context& self, const HttpRequest& request, Duration timeout) {
  return fetch_from(self, request, timeout);
}
template <std::convertible_to<std::string> Url>
Task<HttpResponse> fetch(Context& self, const Url& url, Duration timeout) {
  HttpRequest request;
  request.url = url;
  return fetch_from(self, std::move(request), timeout);
}

// Returns whether the URL's host is the local machine.
bool is_loopback_url(const std::string& url);

// A request in progress. The I/O thread adds the data that it receives, and the agent consumes it.
class HttpCall {
 public:
  // The data that has arrived since the last next(), and whether the response has ended.
  struct News {
    std::string body;
    bool is_over = false;
    int status = 0;             // 0 if there was no response.
    Duration retry_after = {};  // The server's Retry-After header.
    std::string problem = {};   // The reason why the transfer failed.
    std::string headers = {};   // All headers so far.
  };
  // After a timeout, or if the agent is asked to end, the result has an empty body and `is_over` is false.
  Task<News> next(Context& self, Duration timeout);
  // Call this if the rest of the response isn't needed. If the response ends soon, the connection can be reused.
  void let_end();

 private:
  friend class Http;
  void wake();
  explicit HttpCall(HttpRequest request, Core& core) : request_(std::move(request)), core_(core) {}

  const HttpRequest request_;
  Core& core_;
  void* easy_ = nullptr;          // Used only by the I/O thread.
  void* headers_ = nullptr;       // Used only by the I/O thread.
  bool is_sent_ = false;          // Used only by the I/O thread, for requests that mustn't be resent.
  std::uint64_t drop_at_ns_ = 0;  // Set before the agent releases the call.
  std::mutex mutex_;              // Guards the members below.
  News news_;
  std::string answer_headers_;
  Address agent_ = nobody;  // The agent that is waiting.
  std::uint64_t ticket_ = 0;
};

class Http : public Service {
 public:
  explicit Http(Core& core);
  ~Http() override;
  // Ends the I/O thread, and all requests that are in progress.
  void stop() override;

  // Starts a request. It's cancelled when the returned pointer is released.
  std::shared_ptr<HttpCall> begin(HttpRequest request);

 private:
  void run();
  void start(const std::shared_ptr<HttpCall>& call);
  void finish(HttpCall& call, const char* problem);
  static int before_sending(void* call, char* remote_ip, char* local_ip, int remote_port, int local_port);
  static std::size_t on_body(char* bytes, std::size_t size, std::size_t count, void* call);
  static std::size_t on_header(char* bytes, std::size_t size, std::size_t count, void* call);

  Core& core_;
  void* const multi_;
  std::mutex mutex_;  // Guards the members below.
  std::vector<std::shared_ptr<HttpCall>> new_, dropped_;
  bool ends_ = false;
  std::thread thread_;
};

}  // namespace workloads::agents
