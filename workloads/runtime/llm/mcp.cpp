#include "workloads/runtime/llm/mcp.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "workloads/runtime/agents/deadline.h"
#include "workloads/runtime/llm/http.h"
#include "workloads/runtime/llm/lenient_json.h"
#include "workloads/runtime/llm/mcp_headers.h"
#include "workloads/runtime/llm/mcp_process.h"
#include "workloads/runtime/llm/request_body.h"
#include "workloads/runtime/llm/secrets.h"
#include "workloads/runtime/llm/url.h"

namespace workloads::agents {
namespace {

using nlohmann::json;

constexpr const char* handshake_revision = "2025-06-18";
constexpr const char* stateless_revision = "2026-07-28";  // It has neither a handshake nor sessions.
constexpr int max_redirects = 5, max_rounds = 100;        // Each round resends a call at the server's request.
constexpr int max_pages = 1000;                           // A limit for the paginated list of tools.
constexpr Duration notification_timeout = std::chrono::seconds{10};

std::string dump_json(const json& value) { return value.dump(-1, ' ', false, json::error_handler_t::replace); }

json client_info() { return {{"name", "swarmperf"}, {"version", "1"}}; }

// Finds the response in a stream of server-sent events. The "data:" lines up to an empty line form one message.
class EventStream {
 public:
  // Consumes more of the stream, and returns whether the response has arrived.
  bool read(std::string_view bytes) {
    for (std::size_t end; answer.empty() && (end = bytes.find('\n')) != std::string_view::npos;
         bytes.remove_prefix(end + 1)) {
      line_ += bytes.substr(0, end);
      if (line_.ends_with('\r')) line_.pop_back();
      if (line_.starts_with("data:")) data_.append(line_, 5) += '\n';
      if (line_.empty()) take_message();
      line_.clear();
    }
    line_ += bytes;
    return !answer.empty();
  }
  std::string answer;
  std::vector<std::string> replies;  // The replies to the server's own requests.

 private:
  void take_message() {
    const json message = read_json(std::exchange(data_, {}));
    if (std::string reply = reply_to_request(message); !reply.empty()) {
      replies.push_back(std::move(reply));
    } else if (message.is_object() && (message.contains("result") || message.contains("error"))) {
      answer = dump_json(message);
    }
  }
  std::string line_, data_;
};

// Thrown if the server no longer knows the session. In that case, it didn't carry out the request.
struct SessionEnded : McpError {
  using McpError::McpError;
};

class Session {
 public:
  explicit Session(const McpServer& config)
      : config_(config), url_(Url::parse(config.url)), name_(url_ ? url_->shown() : config.command.front()) {
    if (url_) {
      mask_.add(*url_);
      mask_.add(config.headers);
    } else {
      const std::vector<std::string> named = named_variables(config.environment);
      mask_.add(named);
      process_ = std::make_unique<McpProcess>(config.command, named);
    }
  }
  const std::string& name() const { return name_; }
  const SecretMask& mask() const { return mask_; }

  // Returns whether requests must repeat their method and arguments in HTTP headers (mcp_headers.h).
  bool uses_routing_headers() const { return is_stateless_ && !process_; }

  // Returns the result. Throws McpError. `schema` is the schema of the tool that is called, if any.
  Task<json> ask(Context& self, std::string method, json parameters, Duration timeout, json schema) {
    if (self.is_dismissed()) throw McpError("the agent is asked to end, so the MCP server " + name() + " isn't asked");
    const Deadline deadline(timeout);
    std::vector<std::string> headers;
    if (uses_routing_headers()) {
      headers = mcp_argument_headers(schema, member_at(parameters, "arguments"));
      headers.push_back(mcp_header("Mcp-Method", method));
      if (parameters.contains("name")) headers.push_back(mcp_header("Mcp-Name", text_at(parameters, "name")));
    }
    if (is_stateless_) {
      json& meta = parameters["_meta"];
      meta["io.modelcontextprotocol/protocolVersion"] = stateless_revision;
      meta["io.modelcontextprotocol/clientInfo"] = client_info();
      meta["io.modelcontextprotocol/clientCapabilities"] = json::object();
    }
    const std::uint64_t id = ++last_id_;
    json message = {{"jsonrpc", "2.0"}, {"id", id}, {"method", method}};
    if (!parameters.empty()) message["params"] = std::move(parameters);
    std::string line = dump_json(message), response, failure;
    try {
      if (process_) {
        response = co_await process_->ask(self, id, std::move(line), timeout);
      } else {
        response = co_await post(self, std::move(line), std::move(headers), timeout);
      }
    } catch (const SessionEnded&) {
      throw;
    } catch (const std::runtime_error& e) {
      failure = e.what();
    }
    if (response.empty()) {
      const bool is_abandoned = deadline.is_over() || self.is_dismissed();
      // A stateless server over HTTP needs no notification, because it sees the connection close.
      if (is_abandoned && method != "initialize" && !uses_routing_headers()) notify_cancelled(self, id);
      if (self.is_dismissed()) throw McpError("the agent is asked to end, so " + method + " was cancelled");
      throw McpError("the MCP server " + name() +
                     (is_abandoned ? " has not answered " + method + " in time"
                                   : " gives no result for " + method + (failure.empty() ? "" : ": " + failure)));
    }
    const json answer = read_json(response);
    if (answer.is_object() && answer.contains("result") && answer["result"].is_object()) co_return answer["result"];
    const std::string reason = answer.is_object() ? text_at(answer.value("error", json()), "message") : "";
    throw McpError("the MCP server " + name() + " refuses " + method + ": " +
                   (reason.empty() ? mask_(response).substr(0, 300) : mask_(reason)));
  }

  // The handshake is tried first, because older servers may exit or stay silent if anything precedes it. A stateless
  // server has to reject the handshake.
  Task<> begin(Context& self, Duration timeout) {
    const Deadline deadline(timeout);
    std::exception_ptr failure;
    try {
      co_await do_handshake(self, timeout);
      co_return;
    } catch (const McpError&) {
      if (!protocol_version_.empty() || deadline.is_over() || self.is_dismissed()) throw;
      failure = std::current_exception();
    }
    is_stateless_ = true;
    protocol_version_ = stateless_revision;
    session_id_.clear();
    json versions;
    try {
      const json discovered = co_await ask(self, "server/discover", json::object(), deadline.left(), json());
      versions = member_at(discovered, "supportedVersions");
    } catch (const McpError&) {  // The first error is the more useful one.
    }
    if (std::find(versions.begin(), versions.end(), stateless_revision) == versions.end())
      std::rethrow_exception(failure);
  }

 private:
  Task<> do_handshake(Context& self, Duration timeout) {
    json parameters = {
        {"protocolVersion", handshake_revision}, {"capabilities", json::object()}, {"clientInfo", client_info()}};
    const json server_info = co_await ask(self, "initialize", std::move(parameters), timeout, json());
    protocol_version_ = text_at(server_info, "protocolVersion");
    if (protocol_version_.empty()) protocol_version_ = handshake_revision;
    const std::string notification = R"({"jsonrpc":"2.0","method":"notifications/initialized"})";
    if (process_) {
      process_->send_line(notification);
    } else {
      co_await post(self, notification, std::vector<std::string>(), timeout);
    }
  }

  HttpRequest make_request(std::string line) const {
    HttpRequest request;
    request.url = url_->text();
    request.body = std::move(line);
    request.headers = config_.headers;
    request.headers.emplace_back("Content-Type: application/json");
    request.headers.emplace_back("Accept: application/json, text/event-stream");
    if (!protocol_version_.empty()) request.headers.push_back("MCP-Protocol-Version: " + protocol_version_);
    if (!session_id_.empty()) request.headers.push_back("Mcp-Session-Id: " + session_id_);
    return request;
  }

  // Sends a message that has no response, without waiting for its delivery.
  void post_in_background(Context& self, std::string line) const {
    const auto deliver = [](Context& context, const HttpRequest& request) -> Agent {
      try {
        co_await fetch(context, request, notification_timeout);
      } catch (const HttpError&) {  // Delivery is best effort.
      }
    };
    try {
      self.core().spawn_own(behaviour(deliver, make_request(std::move(line))));
    } catch (const TooManyAgents&) {  // Also best effort; the call itself continues.
    }
  }

  // The response is either one JSON object, or one event in a stream.
  Task<std::string> post(Context& self, std::string line, std::vector<std::string> headers, Duration timeout) {
    const Deadline deadline(timeout);
    HttpRequest request = make_request(std::move(line));
    request.headers.insert(request.headers.end(), headers.begin(), headers.end());
    EventStream events;
    const auto send_replies = [this, &self, &events] {
      for (std::string& message : std::exchange(events.replies, {})) post_in_background(self, std::move(message));
    };
    const std::function<bool(std::string_view)> on_body = [this, &events, &send_replies](std::string_view piece) {
      const bool has_response = events.read(piece);
      if (!protocol_version_.empty()) send_replies();  // The session ID is unknown until the handshake is done.
      return has_response;
    };
    HttpResponse response;
    Url current = *url_;
    for (int redirects = 0;; ++redirects) {
      response = co_await fetch_from(self, request, deadline.left(), on_body);
      if (response.status < 300 || response.status > 399) break;
      const std::optional<Url> target = current.redirected_to(response.header("Location"));
      // Another origin mustn't receive the user's headers.
      const bool is_trusted = target && target->has_same_origin(current);
      // Only these two statuses allow a POST to be repeated.
      if ((response.status != 307 && response.status != 308) || !is_trusted || redirects == max_redirects)
        throw HttpError("it answered " + std::to_string(response.status) + ", and redirects to '" +
                        (target ? mask_(target->shown()) : "an invalid address") +
                        "'; if you trust that address, set McpServer::url to it");
      current = *target;
      request.url = current.text();
      events = EventStream();
      if (protocol_version_.empty()) url_ = current;  // After the handshake, tools read url_ concurrently.
    }
    // The protocol specifies 404, but many servers respond with 400: "No valid session ID provided".
    const bool is_unknown_session =
        response.status == 404 || (response.status == 400 && response.body.find("session ID") != std::string::npos);
    if (is_unknown_session && !session_id_.empty())
      throw SessionEnded("the MCP server " + name() + " forgets each session at once; if several servers share this " +
                         "address, each session has to stay with one of them");
    if (response.status < 200 || response.status > 299)
      throw HttpError("it answered " + std::to_string(response.status) + ": " + mask_(response.body).substr(0, 300));
    // After the handshake, tools read session_id_ concurrently.
    if (protocol_version_.empty()) session_id_ = response.header("Mcp-Session-Id");
    if (!response.header("Content-Type").starts_with("text/event-stream")) co_return response.body;
    events.read("\n\n");  // The last event may be unterminated.
    send_replies();
    co_return events.answer;
  }
  void notify_cancelled(Context& self, std::uint64_t id) const {
    const json message = {{"jsonrpc", "2.0"}, {"method", "notifications/cancelled"}, {"params", {{"requestId", id}}}};
    process_ ? process_->send_line(dump_json(message)) : post_in_background(self, dump_json(message));
  }

  const McpServer& config_;
  std::optional<Url> url_;  // It's empty for a child process. begin() may follow a redirect.
  const std::string name_;
  SecretMask mask_;
  std::unique_ptr<McpProcess> process_;
  std::atomic<std::uint64_t> last_id_{0};
  std::string protocol_version_, session_id_;  // Set by begin().
  bool is_stateless_ = false;                  // Also set by begin().
};

// The connection that all tools of one server share.
class Server {
 public:
  explicit Server(McpServer config) : config_(std::move(config)) {}
  const McpServer& config() const { return config_; }

  Task<> begin(Context& self, Duration timeout) {
    const auto session = std::make_shared<Session>(config_);
    co_await session->begin(self, timeout);
    const std::lock_guard lock(mutex_);
    session_ = session;
  }

  // Returns the result. Throws McpError. If the server was restarted, the request is repeated in a new session.
  Task<json> ask(Context& self, std::string method, json parameters, Duration timeout, json schema) {
    const Deadline deadline(timeout);
    const std::shared_ptr<Session> first = session();
    try {
      co_return co_await first->ask(self, method, parameters, timeout, schema);
    } catch (const SessionEnded&) {  // Retried below, because a catch block can't use co_await.
    }
    if (session() == first) co_await begin(self, deadline.left());  // Unless another agent has already done it.
    const std::shared_ptr<Session> next = session();
    co_return co_await next->ask(self, std::move(method), std::move(parameters), deadline.left(), std::move(schema));
  }

  std::shared_ptr<Session> session() const {
    const std::lock_guard lock(mutex_);
    return session_;
  }

 private:
  const McpServer config_;
  mutable std::mutex mutex_;
  std::shared_ptr<Session> session_;  // The current session.
};

// Converts a tool result to text for the model. Text, resources and links are passed on; other parts, such as images,
// are replaced by their type name.
std::string tool_result_text(const json& result) {
  std::string joined;
  for (const json& part : result.value("content", json::array())) {
    const std::string kind = text_at(part, "type");
    joined += joined.empty() ? "" : "\n";
    joined += kind == "text"            ? text_at(part, "text")
              : kind == "resource"      ? dump_json(part.value("resource", json()))
              : kind == "resource_link" ? dump_json(part)
                                        : "(" + kind + ")";
  }
  return joined.empty() && result.contains("structuredContent") ? dump_json(result["structuredContent"]) : joined;
}

Task<std::string> call_tool(Context& self, std::shared_ptr<Server> server, std::string name, json schema,
                            std::string arguments) {
  json parameters = {{"name", std::move(name)}, {"arguments", json::parse(arguments.empty() ? "{}" : arguments)}};
  const Deadline deadline(server->config().call_within);
  json result;
  for (int round = 1;; ++round) {
    result = co_await server->ask(self, "tools/call", parameters, deadline.left(), schema);
    const std::string type = text_at(result, "resultType");
    if (type.empty() || type == "complete") break;
    if (type != "input_required" || !member_at(result, "inputRequests").empty() || !result.contains("requestState") ||
        round == max_rounds)
      throw McpError("the call wasn't completed: the MCP server answered " + type + ", which this client can't serve");
    parameters["requestState"] = result["requestState"];
  }
  std::string content = tool_result_text(result);
  if (is_true_at(result, "isError")) throw McpError(server->session()->mask()(content));
  co_return content;
}

// Collects the properties of a schema and of its branches. A property that differs between them gets anyOf.
void collect_branch_properties(const json& schema, const json& root, int depth, json& properties) {
  constexpr int max_depth = 8;  // References may form a cycle.
  if (!schema.is_object() || depth > max_depth) return;
  const json own = schema.value("properties", json());
  for (auto property = own.begin(); own.is_object() && property != own.end(); ++property) {
    json& known = properties[property.key()];
    if (std::find(known.begin(), known.end(), *property) == known.end()) known.push_back(*property);
  }
  const std::string reference = text_at(schema, "$ref");
  for (const std::string section : {"$defs", "definitions"}) {
    const std::string prefix = "#/" + section + "/";
    if (reference.starts_with(prefix))
      collect_branch_properties(member_at(member_at(root, section.c_str()), reference.c_str() + prefix.size()), root,
                                depth + 1, properties);
  }
  for (const char* keyword : {"allOf", "anyOf", "oneOf"}) {
    for (const json& branch : member_at(schema, keyword))
      collect_branch_properties(branch, root, depth + 1, properties);
  }
}

// Model servers reject a whole request if one tool has allOf, anyOf or oneOf at the top of its schema. The branches
// become text, so that the model still knows which arguments belong together. js/mcp_tools.mjs does the same.
json without_top_level_branches(const json& schema) {
  json flat = schema, branches, properties = json::object();
  for (const char* keyword : {"allOf", "anyOf", "oneOf"}) {
    if (flat.erase(keyword) > 0) branches[keyword] = schema[keyword];
  }
  if (branches.is_null()) return schema;
  collect_branch_properties(schema, schema, 0, properties);
  for (json& choices : properties) choices = choices.size() == 1 ? json(choices[0]) : json{{"anyOf", choices}};
  flat["properties"] = properties;
  const std::string about = text_at(schema, "description");
  flat["description"] = about + (about.empty() ? "" : " ") + "The arguments must also fit " + dump_json(branches);
  return flat;
}

Tool make_mcp_tool(const std::shared_ptr<Server>& server, const json& description, std::string name_for_model) {
  const std::string name = text_at(description, "name");
  const json hints = description.value("annotations", json());
  json schema = {{"type", "object"}, {"properties", json::object()}};  // Some model servers require both.
  if (const json input_schema = description.value("inputSchema", json()); input_schema.is_object())
    schema.update(input_schema);
  Tool tool;
  tool.definition = {std::move(name_for_model), text_at(description, "description"),
                     dump_json(without_top_level_branches(schema))};
  tool.plan.repeatable = is_true_at(hints, "readOnlyHint") || is_true_at(hints, "idempotentHint");
  tool.plan.within = server->config().call_within;
  tool.call = [server, name, schema](Context& self, const std::string& arguments) {
    return call_tool(self, server, name, schema, arguments);
  };
  return tool;
}

Task<std::vector<Tool>> list_tools(Context& self, McpServer config) {
  const auto server = std::make_shared<Server>(std::move(config));
  co_await server->begin(self, server->config().start_within);
  std::vector<json> descriptions;
  std::vector<std::string> names;
  json parameters = json::object();
  for (int page = 0; page < max_pages; ++page) {
    const json listed = co_await server->ask(self, "tools/list", parameters, server->config().start_within, json());
    for (const json& description : listed.value("tools", json::array())) {
      std::string name = text_at(description, "name");
      if (std::find(names.begin(), names.end(), name) != names.end()) continue;  // Pages may overlap.
      try {
        if (server->session()->uses_routing_headers())
          mcp_argument_headers(member_at(description, "inputSchema"), json());
      } catch (const std::invalid_argument& e) {
        print_warning("the tool " + name + " of " + server->session()->name() + " is left out, because " + e.what());
        continue;
      }
      names.push_back(std::move(name));
      descriptions.push_back(description);
    }
    if (!listed.contains("nextCursor") || !listed["nextCursor"].is_string()) break;
    parameters["cursor"] = listed["nextCursor"];
  }
  names = names_for_models(names);
  std::vector<Tool> tools;
  for (std::size_t i = 0; i < descriptions.size(); ++i)
    tools.push_back(make_mcp_tool(server, descriptions[i], std::move(names[i])));
  co_return tools;
}

}  // namespace

Task<std::vector<Tool>> tools_of(Context& self, const McpServer& server) {
  if (server.command.empty() == server.url.empty())
    throw std::invalid_argument("McpServer wants either a command or a url");
  if (!server.url.empty()) {
    const Url url(server.url, "McpServer::url");
    if (url.is_exposed() && !server.headers.empty())
      throw std::invalid_argument("all could read the headers on their way to " + url.shown() + "; use https://");
    if (url.is_exposed() && url.has_credentials())
      throw std::invalid_argument("anyone could read the password on its way to " + url.shown() + "; use https://");
  }
  return list_tools(self, server);
}

}  // namespace workloads::agents
