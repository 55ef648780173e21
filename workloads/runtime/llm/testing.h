// A fake model server for tests and benchmarks. It runs on this machine, and a callback produces its responses.
#pragma once

#include <atomic>
#include <functional>
#include <mutex>
#include <nlohmann/json.hpp>
#include <system_error>

#include "workloads/runtime/agents/net.h"

namespace workloads::agents {

class FakeModelServer {
 public:
  // Takes the request, and returns the response as {"status": 200, "body": ...}, with optional "headers" that end in
  // \r\n. With {"is_open": true}, the body stays incomplete until the client disconnects. With {"is_kept": true}, the
  // connection stays open for the next request. The callback may run on any worker.
  using Answer = std::function<nlohmann::json(const nlohmann::json& request)>;
  explicit FakeModelServer(Answer function) : answer_(std::move(function)), listener_(system_) {
    // The agent has its own copy of the listener, because `listener_` is destroyed before the system stops.
    system_.spawn({.background = true}, [this, listener = listener_](Context& self) mutable -> Agent {
      for (;;) {
        Connection client = co_await listener.accept(self);
        ++connections_;
        self.spawn({.background = true}, serve, client, this);
      }
    });
  }
  std::string url() const { return "http://127.0.0.1:" + std::to_string(listener_.port()) + "/v1"; }
  int connections() const { return connections_; }
  std::vector<nlohmann::json> requests() const {
    const std::lock_guard lock(mutex_);
    return requests_;
  }
  std::vector<std::string> heads() const {
    const std::lock_guard lock(mutex_);
    return heads_;
  }

  // read_request() reads the next HTTP request from a connection.
  struct Request {
    std::string heads, body;
  };
  static Task<Request> read_request(Context& self, Connection client) {
    std::size_t size = 0;
    Request request;
    for (;;) {
      const std::string line = co_await client.read_line(self, timeout);
      if (line.empty()) break;
      if (line.rfind("Content-Length: ", 0) == 0) size = std::stoul(line.substr(16));
      request.heads += line + "\n";
    }
    while (request.body.size() < size) request.body += co_await client.read(self, timeout);
    co_return request;
  }

  // These build chat completion responses, with text or with tool calls.
  static nlohmann::json says(const std::string& text) { return completion({{"content", text}}, "stop"); }
  static nlohmann::json calls(const std::vector<std::pair<std::string, std::string>>& tools) {
    nlohmann::json calls = nlohmann::json::array();
    for (const auto& [name, arguments] : tools)
      calls.push_back({{"id", "id" + std::to_string(calls.size())},
                       {"type", "function"},
                       {"function", {{"name", name}, {"arguments", arguments}}}});
    return completion({{"content", nullptr}, {"tool_calls", calls}}, "tool_calls");
  }

 private:
  static constexpr std::chrono::seconds timeout{60};

  static nlohmann::json completion(const nlohmann::json& message, const char* finish) {
    nlohmann::json choice = {{"message", message}, {"finish_reason", finish}};
    nlohmann::json body = {{"usage", {{"prompt_tokens", 10}, {"completion_tokens", 5}}}};
    body["choices"].push_back(choice);
    return {{"status", 200}, {"body", body}};
  }
  static Agent serve(Context& self, Connection client, FakeModelServer* server) {
    try {
      for (bool is_kept = true; is_kept;) is_kept = co_await answer(self, client, server);
    } catch (const std::system_error&) {  // The client has disconnected.
    }
  }
  // Returns whether the connection stays open.
  static Task<bool> answer(Context& self, Connection client, FakeModelServer* server) {
    const Request http_request = co_await read_request(self, client);
    const nlohmann::json request = nlohmann::json::parse(http_request.body);
    {
      const std::lock_guard lock(server->mutex_);
      server->requests_.push_back(request);
      server->heads_.push_back(http_request.heads);
    }
    const nlohmann::json answer = server->answer_(request);
    const nlohmann::json& content = answer["body"];
    const std::string text = content.is_string() ? content.get<std::string>() : content.dump();
    const bool is_open = answer.value("is_open", false), is_kept = answer.value("is_kept", false);
    std::string response = "HTTP/1.1 " + answer["status"].dump() + " x\r\n" + answer.value("headers", "") +
                           "Content-Length: " + std::to_string(text.size() + (is_open ? 1 : 0)) +
                           (is_kept ? "" : "\r\nConnection: close") + "\r\n\r\n" + text;
    co_await client.write(self, std::move(response), timeout);
    if (is_open) co_await client.read(self, timeout);
    co_return is_kept;
  }

  const Answer answer_;
  std::atomic<int> connections_{0};
  mutable std::mutex mutex_;  // Guards the members below.
  std::vector<nlohmann::json> requests_;
  std::vector<std::string> heads_;
  System system_;
  Listener listener_;
};

}  // namespace workloads::agents
