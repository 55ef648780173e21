#include "workloads/runtime/llm/mcp_process.h"

#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>
#include <thread>

#include "workloads/runtime/agents/deadline.h"
#include "workloads/runtime/llm/lenient_json.h"

namespace workloads::agents {
namespace {

// The child gets the grace period before SIGTERM, and again before SIGKILL.
constexpr std::chrono::milliseconds exit_grace_period{2000}, exit_poll_interval{20};

// Returns whether the child exited in time. This also reaps it, so that it doesn't remain as a zombie.
bool wait_for_exit(int child, std::chrono::milliseconds timeout) {
  for (std::chrono::milliseconds waited{0}; waited < timeout; waited += exit_poll_interval) {
    if (waitpid(child, nullptr, WNOHANG) != 0) return true;
    std::this_thread::sleep_for(exit_poll_interval);
  }
  return false;
}

void terminate_child(int child) {
  for (const int signal : {SIGTERM, SIGKILL}) {
    if (wait_for_exit(child, exit_grace_period)) return;
    kill(child, signal);
  }
  waitpid(child, nullptr, 0);
}

// Returns the child's whole environment. The inherited names are those of MCP's SDKs for Python and TypeScript.
std::vector<std::string> child_environment(const std::vector<std::string>& variables) {
  std::map<std::string, std::string> by_name;
  for (const auto& list : {named_variables({"HOME", "LOGNAME", "PATH", "SHELL", "TERM", "USER"}), variables}) {
    for (const std::string& variable : list) by_name[variable.substr(0, variable.find('='))] = variable;
  }
  std::vector<std::string> environment;
  environment.reserve(by_name.size());
  for (const auto& [name, variable] : by_name) environment.push_back(variable);
  return environment;
}

// Returns the null-terminated array that posix_spawn() takes.
std::vector<char*> pointers_to(const std::vector<std::string>& words) {
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (const std::string& word : words) pointers.push_back(const_cast<char*>(word.c_str()));
  pointers.push_back(nullptr);
  return pointers;
}

}  // namespace

std::string reply_to_request(const nlohmann::json& message) {
  if (!message.is_object() || !message.contains("id") || !message.contains("method")) return "";
  nlohmann::json reply = {{"jsonrpc", "2.0"}, {"id", message["id"]}};
  if (message["method"] == "ping") {
    reply["result"] = nlohmann::json::object();
  } else {
    reply["error"] = {{"code", -32601}, {"message", "Method not found"}};
  }
  return reply.dump();
}

std::vector<std::string> named_variables(const std::vector<std::string>& entries) {
  std::vector<std::string> variables;
  for (const std::string& entry : entries) {
    if (entry.find('=') != std::string::npos) {
      variables.push_back(entry);
    } else if (const char* const value = std::getenv(entry.c_str())) {
      variables.push_back(entry + "=" + value);
    }
  }
  return variables;
}

McpProcess::McpProcess(const std::vector<std::string>& command, const std::vector<std::string>& variables)
    : name_(command.front()), shared_(std::make_shared<Shared>()) {
  // With a socket instead of a pipe, writing to a process that has exited gives an error, not SIGPIPE.
  int sockets[2];
  shared_->wake = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
  if (shared_->wake < 0 || socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets) != 0)
    throw std::runtime_error(name_ + " cannot be started: " + std::strerror(errno));
  shared_->program = sockets[0];
  const std::vector<std::string> environment = child_environment(variables);
  const std::vector<char*> argv = pointers_to(command), envp = pointers_to(environment);
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, sockets[1], STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&actions, sockets[1], STDOUT_FILENO);
  pid_t child = 0;
  const int code = posix_spawnp(&child, argv[0], &actions, nullptr, argv.data(), envp.data());
  posix_spawn_file_actions_destroy(&actions);
  close(sockets[1]);
  if (code != 0) throw std::runtime_error(name_ + " cannot be started: " + std::strerror(code));
  std::thread(serve, shared_, child).detach();
}

McpProcess::~McpProcess() { shutdown(shared_->program, SHUT_RDWR); }

McpProcess::Shared::~Shared() {
  for (const int file : {program, wake}) {
    if (file >= 0) close(file);
  }
}

// Writes and reads concurrently, because the process may stop reading until its own output has been read.
void McpProcess::serve(const std::shared_ptr<Shared>& shared, int child) {
  std::string unsent, buffer;
  std::vector<char> bytes(65536);
  for (;;) {
    {
      const std::lock_guard lock(shared->mutex);
      unsent += std::exchange(shared->unsent, {});
    }
    const auto events = short(unsent.empty() ? POLLIN : POLLIN | POLLOUT);
    pollfd fds[] = {{shared->program, events, 0}, {shared->wake, POLLIN, 0}};
    poll(fds, 2, -1);
    eventfd_t wakeups = 0;
    eventfd_read(shared->wake, &wakeups);
    if (!unsent.empty()) {
      const ssize_t size = send(shared->program, unsent.data(), unsent.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
      unsent.erase(0, std::size_t(std::max<ssize_t>(size, 0)));
    }
    const ssize_t size = recv(shared->program, bytes.data(), bytes.size(), MSG_DONTWAIT);
    if (size < 0 && (errno == EAGAIN || errno == EINTR)) continue;
    if (size <= 0) break;
    std::size_t begin = 0, line_end = buffer.size();
    buffer.append(bytes.data(), std::size_t(size));
    for (; (line_end = buffer.find('\n', line_end)) != std::string::npos; begin = ++line_end)
      handle_line(*shared, buffer.substr(begin, line_end - begin));
    buffer.erase(0, begin);
  }
  {
    const std::lock_guard lock(shared->mutex);
    shared->has_ended = true;
    for (const auto& [id, request] : shared->asked) request->core->wake(request->agent, request->ticket);
  }
  shutdown(shared->program, SHUT_RDWR);  // Ends a process that has only closed its output.
  terminate_child(child);
}

// Handles one line from the server: a response, a request or a notification.
void McpProcess::handle_line(Shared& shared, const std::string& line) {
  const nlohmann::json message = read_json(line);
  if (!message.is_object() || !message.contains("id")) return;
  const std::string reply = reply_to_request(message);
  const std::lock_guard lock(shared.mutex);
  if (!reply.empty()) {
    shared.unsent += reply + "\n";
    return;
  }
  const auto found = shared.asked.find(message["id"].is_number_unsigned() ? message["id"].get<std::uint64_t>() : 0);
  if (found == shared.asked.end()) return;  // The caller has stopped waiting.
  found->second->answer = line;
  found->second->core->wake(found->second->agent, found->second->ticket);
}

void McpProcess::send_line(const std::string& line) {
  {
    const std::lock_guard lock(shared_->mutex);
    shared_->unsent += line + "\n";
  }
  eventfd_write(shared_->wake, 1);
}

Task<std::string> McpProcess::ask(Context& self, std::uint64_t id, std::string line, Duration timeout) {
  const std::shared_ptr<Shared> shared = shared_;
  const Deadline deadline(timeout);
  PendingRequest request{&self.core(), self.address(), self.new_ticket(), ""};
  // Unregisters the request on every exit, even if the agent is destroyed while it waits.
  struct Registration {
    Registration(Shared& state, std::uint64_t number, PendingRequest& pending) : owner(state), key(number) {
      const std::lock_guard lock(owner.mutex);
      owner.asked[key] = &pending;
    }
    ~Registration() {
      const std::lock_guard lock(owner.mutex);
      owner.asked.erase(key);
    }
    Shared& owner;
    std::uint64_t key;
  };
  const Registration registration(*shared, id, request);
  send_line(line);
  for (;;) {
    {
      const std::lock_guard lock(shared->mutex);
      if (!request.answer.empty()) co_return std::move(request.answer);
      if (shared->has_ended) throw std::runtime_error(name_ + " has ended");
    }
    if (deadline.is_over() || self.is_dismissed()) co_return "";
    co_await Interruptible(self, request.ticket, deadline.left());
  }
}

}  // namespace workloads::agents
