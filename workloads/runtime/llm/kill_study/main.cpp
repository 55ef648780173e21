// Repeatedly kills a process whose agents use tools, and checks that nothing was lost or repeated.
//
//   tool_study [KILLS [AGENTS [STEPS [URL]]]]      default: 30 50 20, and a fake model server
//
// Each agent asks questions until the model has answered STEPS times. The model can call two tools, one of which is
// repeatable. The process reports through a pipe when a call starts and when a step is saved, and it's killed after a
// random number of these lines. Results are long enough to fill a small context. Exits with 1 if a saved step is
// missing or duplicated, if a call is repeated although its result was saved or its tool isn't repeatable, or if an
// agent stops getting answers.
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <map>
#include <random>
#include <set>
#include <sstream>

#include "workloads/runtime/llm/conversation.h"
#include "workloads/runtime/llm/testing.h"
#include "workloads/runtime/testing.h"

namespace {

using namespace workloads::agents;

constexpr int max_failures = 20;  // Consecutive failed questions of one agent.

struct StudyOptions {
  int kills = 30, agents = 50, steps = 20;
  std::string url;
};
struct Name {
  std::string name;
};

// A single write keeps the lines of different threads from mixing.
void write_line(int fd, const std::string& line) {
  if (write(fd, line.data(), line.size()) != ssize_t(line.size())) _exit(3);
}

std::string hash_of(const ChatMessage& message) {
  std::string all = message.role + message.text;
  for (const ToolCall& call : message.calls) all += call.name + call.arguments;
  return std::to_string(std::hash<std::string>()(all));
}

// Returns the record of the call that produced a tool result, which is the result's first word.
std::string call_record_of(const ChatMessage& message) {
  return message.role == "tool" && !message.is_failure ? message.text.substr(0, message.text.find(' ')) : "-";
}

// Returns the beginning of the message without digits and line breaks, so that errors of one kind are counted together.
std::string reason_of(const ModelError& error) {
  std::string reason = error.what();
  std::erase_if(reason, [](char c) { return c == '\n' || (c >= '0' && c <= '9'); });
  return reason.substr(0, 120);
}

Agent assistant(Context& self, LanguageModel model, int steps, int fd) {
  const auto make_tool_function = [fd](const char* tool) {
    return [fd, tool](Context& context, const Name& name) {
      write_line(fd, std::string("run ") + tool + " " + context.record() + "\n");
      const bool is_long = std::hash<std::string>()(name.name) % 8 == 0;
      return context.record() + " " + std::string(is_long ? 5000 : 200, 'x');
    };
  };
  const std::string record = self.record();
  const auto on_step = [fd, &record](const ChatMessage& step) {
    write_line(fd, "saved " + record + " " + hash_of(step) + " " + call_record_of(step) + "\n");
  };
  const std::vector<Tool> tools = {
      tool("find", "Finds something by its name.", make_tool_function("find"), {.repeatable = true}),
      tool("order", "Orders something by its name.", make_tool_function("order"))};
  const auto shorten = [fd](Context& context, std::vector<ChatMessage> history) {
    write_line(fd, "full\n");
    return shorten_by_half(context, std::move(history));
  };
  Conversation conversation(self, model,
                            {.tools = tools, .answer_tokens = 200, .on_step = on_step, .shorten = shorten});
  const auto answer_count = [&conversation] {
    const std::vector<ChatMessage>& messages = conversation.said();
    return std::count_if(messages.begin(), messages.end(),
                         [](const ChatMessage& message) { return message.role == "assistant"; });
  };
  for (int i = 0, failures = 0; answer_count() < steps; ++i) {
    try {
      const std::string question = std::to_string(i);
      co_await conversation.ask(question);
      failures = 0;
    } catch (const ModelError& e) {  // A model with random weights may well produce an invalid answer.
      const bool is_replay = std::string_view(e.what()).starts_with("there was no answer");
      if (!is_replay) write_line(fd, "unanswered " + reason_of(e) + "\n");
      if (++failures < max_failures) continue;
      write_line(fd, "failed " + record + " " + std::string(e.what()).substr(0, 400) + "\n");
      _exit(1);  // The other agents would get the same error.
    }
  }
  for (const ChatMessage& message : conversation.said()) {
    if (message.role != "user") write_line(fd, "has " + record + " " + hash_of(message) + " -\n");
  }
  write_line(fd, "done " + record + " - -\n");
}

[[noreturn]] void run_agents(const StudyOptions& options, const std::string& file, int fd) {
  System system({.records = file});
  const LanguageModel model(system, {.url = options.url, .calls = 64});
  for (int i = 0; i < options.agents; ++i)
    system.spawn({.record = "a" + std::to_string(i)}, assistant, model, options.steps, fd);
  system.run();
  _exit(0);
}

// Returns a pseudo-random answer. Identical requests get identical answers.
nlohmann::json answer(const nlohmann::json& request) {
  const std::string messages = request["messages"].dump();
  if (messages.size() > 4000) return {{"status", 400}, {"body", "prompt is too long"}};
  std::mt19937_64 random(std::hash<std::string>()(messages));
  if (random() % 3 == 0) return FakeModelServer::says("well " + std::to_string(random() % 1000));
  std::vector<std::pair<std::string, std::string>> calls;
  for (std::uint64_t i = 0; i <= random() % 3; ++i)
    calls.emplace_back(random() % 2 == 0 ? "find" : "order", R"({"name":")" + std::to_string(random() % 1000) + "\"}");
  return FakeModelServer::calls(calls);
}

pid_t start_server(std::string& url) {
  int pipe_fds[2];
  if (pipe(pipe_fds) != 0) throw std::runtime_error("no pipe");
  const pid_t child = fork();
  if (child == 0) {
    const FakeModelServer server(answer);
    write_line(pipe_fds[1], server.url());
    close(pipe_fds[1]);
    for (;;) pause();
  }
  close(pipe_fds[1]);
  char text[100];
  const ssize_t size = read(pipe_fds[0], text, sizeof text);
  url.assign(text, std::size_t(std::max<ssize_t>(size, 0)));
  close(pipe_fds[0]);
  return child;
}

// Collects and checks the lines that all processes have reported.
struct EventLog {
  std::map<std::string, int> saved, final_steps;  // Counts, keyed by agent and hash.
  std::map<std::string, int> reasons;             // Counts why questions were unanswered.
  std::set<std::string> runs, results, done;
  std::size_t steps = 0, repeated = 0, full_contexts = 0, unanswered = 0;
  int problems = 0;

  void add_problem(const std::string& what) {
    ++problems;
    std::fprintf(stderr, "tool_study: %s\n", what.c_str());
  }
  void read(const std::string& line) {
    std::istringstream words(line);
    std::string event, first, second, third;
    words >> event >> first >> second >> third;
    if (event == "run") {
      const bool is_repeat = !runs.insert(second).second;
      repeated += is_repeat;
      if (is_repeat && first != "find") add_problem("call " + second + " of " + first + " was repeated");
      if (results.count(second) > 0) add_problem("call " + second + " was repeated, and its result was saved");
    } else if (event == "saved") {
      ++saved[first + " " + second];
      ++steps;
      if (third != "-") results.insert(third);
    } else if (event == "full") {
      ++full_contexts;
    } else if (event == "unanswered") {
      ++unanswered;
      ++reasons[line.substr(event.size())];
    } else if (event == "has") {
      ++final_steps[first + " " + second];
    } else if (event == "done") {
      done.insert(first);
    } else {
      add_problem(line);
    }
  }
  // A kill can come between saving a step and reporting it, so only the final conversations have all steps.
  int final_step_count() const {
    int total = 0;
    for (const auto& [step, count] : final_steps) total += count;
    return total;
  }
  void compare() {
    for (const auto& [step, count] : saved) {
      if (count > final_steps[step])
        add_problem("a step of agent " + step + " was saved " + std::to_string(count) + " times, and is there " +
                    std::to_string(final_steps[step]) + " times");
    }
  }
};

int run_study(StudyOptions options) {
  const workloads::TemporaryFolder folder;
  const pid_t server = options.url.empty() ? start_server(options.url) : 0;
  EventLog events;
  std::mt19937 random(1);
  // Each answer causes at least one line, so on average all kills happen well before the agents finish.
  const int mean_lines_per_kill = std::max(1, options.agents * options.steps / (options.kills + 1));
  int killed = 0;
  for (bool has_finished = false; !has_finished;) {
    int pipe_fds[2];
    if (pipe(pipe_fds) != 0) throw std::runtime_error("no pipe");
    const pid_t child = fork();
    if (child == 0) {
      close(pipe_fds[0]);
      run_agents(options, folder.path + "/agents.db", pipe_fds[1]);
    }
    close(pipe_fds[1]);
    FILE* const lines = fdopen(pipe_fds[0], "r");
    const int kill_at_line = killed < options.kills ? 1 + int(random() % unsigned(2 * mean_lines_per_kill)) : 1 << 30;
    char* text = nullptr;
    std::size_t capacity = 0;
    bool is_killed = false;
    events.final_steps.clear();  // Each process reports its whole conversation again.
    events.done.clear();
    for (int line = 1; getline(&text, &capacity, lines) > 0; ++line) {
      const std::string event_line(text, std::string(text).find('\n'));
      events.read(event_line);
      if (line == kill_at_line) is_killed = kill(child, SIGKILL) == 0;
    }
    std::free(text);
    std::fclose(lines);
    int status = 0;
    waitpid(child, &status, 0);
    killed += is_killed;
    if (is_killed && isatty(STDERR_FILENO) != 0)
      std::fprintf(stderr, "tool_study: %d of %d kills, %zu steps saved\n", killed, options.kills, events.steps);
    has_finished = !is_killed;
    if (has_finished && (!WIFEXITED(status) || WEXITSTATUS(status) != 0)) events.add_problem("the process has failed");
  }
  if (events.done.size() == std::size_t(options.agents)) {
    events.compare();
  } else {
    events.add_problem("not all agents came to their end");
  }
  if (server != 0) kill(server, SIGKILL);
  std::printf(
      "%d kills, %d agents, %d steps saved, %zu reported, %zu calls, %zu of them repeated, %zu full contexts, %zu "
      "questions "
      "unanswered, %d problems\n",
      killed, options.agents, events.final_step_count(), events.steps, events.runs.size(), events.repeated,
      events.full_contexts, events.unanswered, events.problems);
  for (const auto& [reason, count] : events.reasons) std::printf("%6d unanswered:%s\n", count, reason.c_str());
  return events.problems == 0 ? 0 : 1;
}

}  // namespace

int main(int count, char** arguments) {
  StudyOptions options;
  int* const numbers[] = {&options.kills, &options.agents, &options.steps};
  for (int i = 1; i < std::min(count, 4); ++i) *numbers[i - 1] = std::atoi(arguments[i]);
  if (count > 4) options.url = arguments[4];
  if (count > 5 || options.kills < 0 || options.agents < 1 || options.steps < 1) {
    std::fputs("tool_study: want KILLS AGENTS STEPS URL, the first three as numbers\n", stderr);
    return 2;
  }
  return run_study(options);
}
