#include "workloads/runtime/llm/conversation.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <random>

#include "workloads/runtime/agents/deadline.h"
#include "workloads/runtime/agents/records.h"
#include "workloads/runtime/agents/with_timeout.h"
#include "workloads/runtime/llm/history.h"
#include "workloads/runtime/llm/lenient_json.h"
#include "workloads/runtime/llm/record_lock.h"
#include "workloads/runtime/llm/server_quirks.h"
#include "workloads/runtime/llm/tool_calls.h"

namespace workloads::agents {
namespace {

using nlohmann::json;

constexpr std::uint64_t bytes_per_token = 4;  // A rough figure for English text.
constexpr const char* interrupted_call_result =
    "This call was interrupted, so nobody knows whether it was carried out. It was not repeated.";
constexpr const char* abandoned_call_result = "Nobody waited for the result of this call.";

std::string truncate_result(std::string text, std::size_t max_bytes) {
  if (max_bytes == 0 || text.size() <= max_bytes) return text;
  const std::string total = std::to_string(text.size());
  truncate_utf8(text, max_bytes);
  return text + "\n[These are the first " + std::to_string(text.size()) + " of " + total + " bytes. Ask for less.]";
}

// One row of the saved record. A `begun` or `result` step refers to the tool calls of the preceding answer.
struct Step {
  enum Kind { question, answer, begun, result, shortened } kind = question;
  ChatMessage message;
  std::uint64_t tokens = 0;          // The tokens that an answer used.
  std::vector<std::size_t> calls;    // Indexes of the started calls, or of the call that this result is for.
  std::string key;                   // Set in the first question, and unique to this conversation.
  std::vector<ChatMessage> history;  // The messages that the model gets instead of all earlier ones.
};

std::string new_key() {
  std::random_device random;
  return "-" + std::to_string((std::uint64_t(random()) << 32) | random());
}

// Serialises a row, and replaces bytes that aren't valid UTF-8.
std::string dump_row(const json& row) { return row.dump(-1, ' ', false, json::error_handler_t::replace); }

json serialise_calls(const std::vector<ToolCall>& calls) {
  json list = json::array();
  for (const ToolCall& call : calls)
    list.push_back({{"id", call.id}, {"name", call.name}, {"arguments", call.arguments}});
  return list;
}

std::vector<ToolCall> parse_calls(const json& row) {
  std::vector<ToolCall> calls;
  for (const json& call : member_at(row, "calls"))
    calls.push_back({call.at("id"), call.at("name"), call.at("arguments")});
  return calls;
}

std::string serialise_step(const Step& step) {
  json row = json::object();
  const std::string& text = step.message.text;
  switch (step.kind) {
    case Step::question:
      row["question"] = text;
      if (!step.key.empty()) row["key"] = step.key;
      break;
    case Step::answer:
      row["answer"] = text;
      row["tokens"] = step.tokens;
      if (!step.message.thoughts.empty()) row["thoughts"] = step.message.thoughts;
      if (!step.message.calls.empty()) row["calls"] = serialise_calls(step.message.calls);
      break;
    case Step::shortened:
      for (const ChatMessage& entry : step.history)
        row["shortened"].push_back({{"role", entry.role},
                                    {"text", entry.text},
                                    {"calls", serialise_calls(entry.calls)},
                                    {"call_id", entry.call_id},
                                    {"is_failure", entry.is_failure},
                                    {"thoughts", entry.thoughts}});
      break;
    case Step::begun:
      row["begun"] = step.calls;
      break;
    case Step::result:
      row["result"] = text;
      row["call"] = step.calls.front();
      if (step.message.is_failure) row["is_failure"] = true;
  }
  return dump_row(row);
}

Step parse_step(const std::string& text) {
  const json row = json::parse(text);
  Step step;
  if (row.contains("question")) {
    step.message = {"user", row["question"]};
    step.key = row.value("key", "");
  } else if (row.contains("answer")) {
    step.kind = Step::answer;
    step.message = {"assistant", row["answer"]};
    step.message.thoughts = row.value("thoughts", "");
    step.tokens = row.value("tokens", std::uint64_t(0));
    step.message.calls = parse_calls(row);
  } else if (row.contains("shortened")) {
    step.kind = Step::shortened;
    for (const json& entry : row["shortened"])
      step.history.push_back({entry.at("role"), entry.at("text"), parse_calls(entry), entry.at("call_id"),
                              entry.at("is_failure"), entry.at("thoughts")});
  } else if (row.contains("begun")) {
    step.kind = Step::begun;
    row["begun"].get_to(step.calls);
  } else {
    step.kind = Step::result;
    step.message = {"tool", row.at("result")};
    step.message.is_failure = row.value("is_failure", false);
    step.calls = {row.at("call")};
  }
  return step;
}

}  // namespace

struct Conversation::Parts {
  Parts(Context& agent, LanguageModel language_model, ConversationOptions conversation_options)
      : self(agent), model(std::move(language_model)), options(std::move(conversation_options)) {
    record = options.record.empty() ? self.life().record : options.record;
    for (Tool& tool : options.tools) {
      const std::string& name = tool.definition.name;
      const auto is_invalid = [](unsigned char c) { return std::isalnum(c) == 0 && c != '_' && c != '-'; };
      if (name.empty() || std::any_of(name.begin(), name.end(), is_invalid))
        throw std::invalid_argument("a tool's name has letters, digits, _ and -, and not '" + name + "'");
      if (find_tool(name))
        throw std::invalid_argument("two tools are called " + name + "; change one's definition.name");
      prompt.tools.push_back(tool.definition);
      tools.push_back(std::make_shared<const Tool>(std::move(tool)));
    }
    prompt.tokens = options.answer_tokens;
    prompt.settings = options.settings;
  }

  std::shared_ptr<const Tool> find_tool(const std::string& name) const {
    for (const auto& tool : tools) {
      if (tool->definition.name == name) return tool;
    }
    return nullptr;
  }

  // Updates the messages with a step that has been saved.
  void apply(Step step);
  void add(ChatMessage entry, std::uint64_t tokens) {
    messages.push_back(std::move(entry));
    message_tokens.push_back(tokens);
  }
  bool has_open_calls() const { return !calls.empty(); }
  bool is_answered() const { return !messages.empty() && messages.back().role == "assistant" && !has_open_calls(); }
  // Returns the index of the first question at or after `position`.
  std::size_t question_from(std::size_t position) const {
    while (position < messages.size() && messages[position].role != "user") ++position;
    return position;
  }
  void check_limits(const Limits& limits) const;

  void clear() {
    messages.clear();
    message_tokens.clear();
    calls.clear();
    shortened.clear();
    replaced_count = 0;
    saved_step_count = 0;
  }
  Task<> load();
  Task<> save(std::vector<Step> steps);
  Task<Records::Saved> wait_for(std::uint64_t ticket);
  Task<> run_calls(Deadline deadline);
  Task<> ask_model(Deadline deadline);
  Task<bool> shorten(std::vector<ChatMessage>& history, Deadline deadline);

  Context& self;
  LanguageModel model;
  ConversationOptions options;
  std::string record, key;
  std::vector<std::shared_ptr<const Tool>> tools;
  Prompt prompt;
  std::vector<ChatMessage> messages;
  std::vector<std::uint64_t> message_tokens;  // The tokens of each message.
  std::size_t next_question = 0;              // The index in `messages` of the next question.
  std::uint64_t saved_step_count = 0;         // The number of steps in the record.
  bool is_loaded = false;
  RecordLock lock;
  // The model gets `shortened` instead of the first `replaced_count` messages.
  std::vector<ChatMessage> shortened;
  std::size_t replaced_count = 0;

  // The state of the last answer's tool calls, until all of them have a result.
  struct Call {
    bool has_begun = false;
    std::optional<ChatMessage> result;
    Address agent = nobody;  // The agent that runs the call, or ran it before ask() threw.
  };
  std::vector<Call> calls;
};

void Conversation::Parts::apply(Step step) {
  ++saved_step_count;
  switch (step.kind) {
    case Step::question:
    case Step::answer: {
      // Models require a result for every call.
      const std::vector<ToolCall> requested = has_open_calls() ? messages.back().calls : std::vector<ToolCall>();
      for (std::size_t i = 0; i < requested.size(); ++i)
        add(calls[i].result.value_or(ChatMessage{"tool", abandoned_call_result, {}, requested[i].id, true}), 0);
      calls.clear();
      if (messages.empty()) key = step.key;
      if (step.kind == Step::answer) calls.resize(step.message.calls.size());
      return add(std::move(step.message), step.tokens);
    }
    case Step::shortened:
      shortened = std::move(step.history);
      replaced_count = messages.size();
      return;
    case Step::begun:
      for (const std::size_t call : step.calls) calls.at(call).has_begun = true;
      return;
    case Step::result:
      const std::size_t call = step.calls.front();
      step.message.call_id = messages.back().calls.at(call).id;
      calls.at(call).result = std::move(step.message);
      if (!std::all_of(calls.begin(), calls.end(), [](const Call& entry) { return entry.result.has_value(); })) return;
      for (Call& entry : std::exchange(calls, {})) add(std::move(*entry.result), 0);
  }
}

Task<Records::Saved> Conversation::Parts::wait_for(std::uint64_t ticket) {
  const std::unique_ptr<TicketMessage> message = co_await Wait(self, ticket, forever);
  auto& saved = static_cast<Records::Saved&>(*message);
  if (!saved.problem.empty()) throw std::runtime_error(saved.problem);
  co_return std::move(saved);
}

Task<> Conversation::Parts::load() {
  if (is_loaded) co_return;
  if (!record.empty()) {
    const std::shared_ptr<Records> records = self.core().service<Records>();
    co_await lock.acquire(self, record);
    const std::uint64_t ticket = self.new_ticket();
    records->read_steps(record, self.address(), ticket);
    const Records::Saved saved = co_await wait_for(ticket);
    try {
      for (const std::string& row : saved.steps) apply(parse_step(row));
    } catch (const std::exception& e) {
      clear();
      throw std::runtime_error("the record '" + record + "' is damaged (" + e.what() +
                               "); use another record, or forget() this one");
    }
  }
  is_loaded = true;
}

Task<> Conversation::Parts::save(std::vector<Step> steps) {
  if (!record.empty()) {
    std::vector<std::string> texts;
    texts.reserve(steps.size());
    for (const Step& step : steps) texts.push_back(serialise_step(step));
    // If a power failure erased the note that a call has begun, a tool that isn't repeatable would run again.
    const bool must_sync = steps.back().kind == Step::begun;
    const std::uint64_t ticket = self.new_ticket();
    self.core().service<Records>()->append({record, saved_step_count, std::move(texts), must_sync}, self.address(),
                                           ticket);
    co_await wait_for(ticket);
  }
  std::vector<ChatMessage> new_messages;
  for (Step& step : steps) {
    if (options.on_step && (step.kind == Step::answer || step.kind == Step::result))
      new_messages.push_back(step.message);
    apply(std::move(step));
  }
  for (const ChatMessage& message : new_messages) options.on_step(message);  // Last, because it may throw.
}

Task<> Conversation::Parts::run_calls(Deadline deadline) {
  const std::vector<ToolCall> requested = messages.back().calls;
  std::vector<Step> steps;
  std::vector<std::pair<std::size_t, std::shared_ptr<const Tool>>> to_run;
  Step start_step;
  start_step.kind = Step::begun;
  const auto result_step = [this, &requested](std::size_t call, std::string text, bool is_failure) {
    Step step;
    step.kind = Step::result;
    text = (is_failure ? "Error: " : "") + truncate_result(std::move(text), options.result_bytes);
    step.message = {"tool", std::move(text), {}, requested[call].id, is_failure};
    step.calls = {call};
    return step;
  };
  for (std::size_t i = 0; i < requested.size(); ++i) {
    if (calls[i].result) continue;
    const std::shared_ptr<const Tool> tool = find_tool(requested[i].name);
    if (!tool) {
      std::string names;
      for (const auto& entry : tools) names += (names.empty() ? "" : ", ") + entry->definition.name;
      steps.push_back(result_step(i, "there is no tool " + requested[i].name + "; there are " + names, true));
    } else if (calls[i].has_begun && !tool->plan.repeatable) {
      steps.push_back(result_step(i, interrupted_call_result, true));
    } else {
      to_run.emplace_back(i, tool);
      if (!tool->plan.repeatable) start_step.calls.push_back(i);
    }
  }
  if (!steps.empty()) co_await save(std::move(steps));  // If on_step throws, no call has started.
  if (!start_step.calls.empty()) {
    steps.clear();
    steps.push_back(std::move(start_step));
    co_await save(std::move(steps));
  }
  // The record already marks these calls as started. Clear the flag in memory until they really start, in case we
  // return first.
  for (const auto& entry : to_run) calls[entry.first].has_begun = false;
  if (self.is_dismissed() || deadline.is_over()) co_return;  // The caller, answer(), throws.

  ToolCalls running(self);
  const std::string record_prefix = record + key + "/" + std::to_string(messages.size() - 1) + "/";
  for (auto& [call, tool] : to_run) {
    std::string call_record = record.empty() ? "" : record_prefix + std::to_string(call);
    Address& agent = calls[call].agent;
    agent = running.begin(call, std::move(tool), requested[call].arguments, std::move(call_record), agent);
    calls[call].has_begun = true;
  }
  while (!running.are_done()) {
    std::vector<ToolCalls::Result> results = co_await running.next(deadline.left());
    if (results.empty()) throw LimitReached("the time for this question is over, and tools still run (Limits::time)");
    std::vector<Step> finished;
    finished.reserve(results.size());
    for (ToolCalls::Result& entry : results)
      finished.push_back(result_step(entry.call, std::move(entry.text), entry.is_failure));
    co_await save(std::move(finished));
  }
}

// Applies the policy for a full context. Returns false if it can't make the history any shorter.
Task<bool> Conversation::Parts::shorten(std::vector<ChatMessage>& history, Deadline deadline) {
  if (!options.shorten) co_return false;
  Task<std::vector<ChatMessage>> policy = options.shorten(self, history);
  std::vector<ChatMessage> shorter;
  try {
    if (const Duration time_left = deadline.left(); time_left == forever) {
      shorter = co_await policy;
    } else {
      shorter = co_await with_timeout(time_left, std::move(policy));
    }
  } catch (const TimedOut&) {
    if (!deadline.is_over()) throw;  // The policy has a time limit of its own.
    throw LimitReached("the time for this question is over, and its history isn't shortened yet (Limits::time)");
  }
  if (shorter.empty() || history_bytes(shorter) >= history_bytes(history)) co_return false;
  history = std::move(shorter);
  co_return true;
}

// Gets the next answer, and saves it. A shortened history is only saved once the server has accepted it, so that a
// question that can never fit doesn't permanently discard earlier messages.
Task<> Conversation::Parts::ask_model(Deadline deadline) {
  Step shortening_step;
  shortening_step.kind = Step::shortened;
  std::vector<ChatMessage>& history = shortening_step.history;
  history = shortened;
  history.insert(history.end(), messages.begin() + std::ptrdiff_t(replaced_count), messages.end());
  bool is_history_changed = false, has_streamed = false;
  LanguageModel::Hear on_text;
  if (options.hear) {
    on_text = [this, &has_streamed](const std::string& piece) {
      has_streamed = true;
      options.hear(piece);
    };
  }
  std::vector<Step> steps;
  Completion completion;
  for (;; is_history_changed = true) {
    prompt.said = history;
    if (!options.instructions.empty()) prompt.said.insert(prompt.said.begin(), {"system", options.instructions});
    std::optional<ContextFull> context_full;
    try {
      completion = co_await model.begin(self, prompt, deadline.left(), on_text, true);
      break;
    } catch (const ContextFull& e) {
      context_full = e;
    } catch (const ReasoningExpired&) {
      bool had_reasoning = false;
      for (ChatMessage& message : history) had_reasoning |= !std::exchange(message.thoughts, {}).empty();
      if (!had_reasoning) throw;
    } catch (const ModelError& e) {
      if (!deadline.is_over() || self.is_dismissed()) throw;
      throw LimitReached(std::string("the time for this question is over (Limits::time): ") + e.what());
    }
    if (!context_full) continue;
    std::string reason = context_full->what();
    if (const bool is_shorter = co_await shorten(history, deadline); !is_shorter) {
      reason +=
          "; the conversation can't be shortened further: ask a shorter question, offer fewer tools, lower "
          "ConversationOptions::answer_tokens, or set another ConversationOptions::shorten";
      if (context_full->status == 200) throw LimitReached(reason);  // The answer was truncated.
      throw ContextFull(reason, context_full->status);
    }
    if (has_streamed) {  // An automatic retry would stream a second answer to the `hear` callback.
      steps.push_back(std::move(shortening_step));
      co_await save(std::move(steps));
      throw ContextFull(reason + "; the conversation has been shortened, so ask the same question again",
                        context_full->status);
    }
  }
  if (completion.is_cut)
    throw LimitReached("the answer is longer than " + std::to_string(prompt.tokens) +
                       " tokens; set ConversationOptions::answer_tokens higher");
  Step answer;
  answer.kind = Step::answer;
  answer.tokens = completion.prompt_tokens + completion.answer_tokens;
  if (answer.tokens == 0) {  // The server doesn't report usage, so estimate it.
    answer.tokens = completion.text.size() / bytes_per_token + 1;
    for (const ChatMessage& message : prompt.said) answer.tokens += message.text.size() / bytes_per_token;
  }
  answer.message = {"assistant", std::move(completion.text), std::move(completion.calls)};
  answer.message.thoughts = std::move(completion.thoughts);
  if (is_history_changed) steps.push_back(std::move(shortening_step));
  steps.push_back(std::move(answer));
  co_await save(std::move(steps));
}

void Conversation::Parts::check_limits(const Limits& limits) const {
  int steps = 0;
  std::uint64_t tokens = 0;
  for (std::size_t i = next_question; i < messages.size(); ++i) {
    steps += messages[i].role == "assistant";
    tokens += message_tokens[i];
  }
  if (steps >= limits.steps)
    throw LimitReached("the model has taken " + std::to_string(steps) +
                       " steps and has not answered (Limits::steps); ask again with more, or ask something else");
  if (limits.tokens > 0 && tokens >= limits.tokens)
    throw LimitReached("the question has taken " + std::to_string(tokens) +
                       " tokens and has no answer (Limits::tokens); ask again with more, or ask something else");
}

Conversation::Conversation(Context& self, LanguageModel model, ConversationOptions options)
    : parts_(std::make_unique<Parts>(self, std::move(model), std::move(options))) {}
Conversation::~Conversation() = default;

const Limits& Conversation::limits() const { return parts_->options.limits; }
const std::vector<ChatMessage>& Conversation::said() const { return parts_->messages; }

std::uint64_t Conversation::tokens() const {
  std::uint64_t sum = 0;
  for (const std::uint64_t count : parts_->message_tokens) sum += count;
  return sum;
}

Task<std::string> Conversation::answer(std::string question, Limits limits) {
  Parts& impl = *parts_;
  const Deadline deadline(limits.time);
  question = as_utf8(question);  // A later process compares it with the saved text.
  co_await impl.load();
  const std::size_t following_question = impl.question_from(impl.next_question + 1);
  const bool is_last = following_question >= impl.messages.size();
  const bool is_saved = impl.next_question < impl.messages.size() && impl.messages[impl.next_question].text == question;
  if (!is_saved && impl.next_question < impl.messages.size() && !(is_last && !impl.is_answered()))
    throw std::logic_error("the record '" + impl.record + "' has '" + impl.messages[impl.next_question].text +
                           "' where '" + question +
                           "' is asked; use another record, forget() this one, or go_to_end() first");
  if (is_saved && !is_last) {  // An earlier process answered or abandoned this question.
    const ChatMessage& last = impl.messages[following_question - 1];
    impl.next_question = following_question;
    if (last.role != "assistant") throw ModelError("there was no answer to '" + question + "' before", 0);
    co_return last.text;
  }
  if (!is_saved) {
    Step question_step;
    question_step.message = {"user", question};
    if (impl.messages.empty()) question_step.key = new_key();
    std::vector<Step> steps;
    steps.push_back(std::move(question_step));
    co_await impl.save(std::move(steps));
    impl.next_question = impl.messages.size() - 1;
  }

  while (!impl.is_answered()) {
    if (deadline.is_over()) throw LimitReached("the time for this question is over (Limits::time)");
    if (impl.has_open_calls()) {
      if (impl.self.is_dismissed()) throw ModelError("the agent is asked to end, so no tool is called", 0);
      co_await impl.run_calls(deadline);
      continue;
    }
    impl.check_limits(limits);
    co_await impl.ask_model(deadline);
  }
  impl.next_question = impl.messages.size();
  co_return impl.messages.back().text;
}

Task<std::optional<std::string>> Conversation::go_to_end() {
  Parts& impl = *parts_;
  co_await impl.load();
  impl.next_question = impl.messages.size();
  if (impl.messages.empty() || impl.is_answered()) co_return std::nullopt;
  while (impl.messages[--impl.next_question].role != "user") {
  }
  co_return impl.messages[impl.next_question].text;
}

Task<> Conversation::forget() {
  Parts& impl = *parts_;
  if (!impl.record.empty()) {
    const std::shared_ptr<Records> records = impl.self.core().service<Records>();
    co_await impl.lock.acquire(impl.self, impl.record);
    const std::uint64_t ticket = impl.self.new_ticket();
    records->forget_steps(impl.record, impl.self.address(), ticket);
    co_await impl.wait_for(ticket);
  }
  impl.clear();
  impl.next_question = 0;
  impl.is_loaded = true;
}

}  // namespace workloads::agents
