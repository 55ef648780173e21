#include "workloads/runtime/llm/response_parser.h"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "workloads/runtime/llm/lenient_json.h"

namespace workloads::agents {
namespace {

using nlohmann::json;

constexpr std::size_t max_error_bytes = 300;
constexpr const char* token_limit_hint = "; set Prompt::tokens higher, or ConversationOptions::answer_tokens";

bool is_one_of(std::initializer_list<std::string_view> words, std::string_view word) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

// Servers use different words for the reason why an answer ended. These mean that the model finished normally.
bool ends_turn(std::string_view reason) {
  return is_one_of({"stop", "end_turn", "stop_sequence", "eos", "eos_token"}, reason);
}
// Returns whether the answer was truncated because the context is full.
bool is_context_limit(std::string_view reason) {
  return is_one_of({"model_length", "model_context_window_exceeded"}, reason);
}
// Returns whether the answer was truncated because it reached a limit.
bool is_truncation(std::string_view reason) {
  return is_one_of({"length", "max_tokens"}, reason) || is_context_limit(reason);
}
// Returns whether the server failed in the middle of the answer.
bool is_server_failure(std::string_view reason) {
  return is_one_of({"error", "abort", "aborted", "insufficient_system_resource"}, reason);
}

// Returns whether a fragment starts a new call, even though it has the same index as an existing one. Ollama gives each
// call an ID. Gemini doesn't, but sends each call in one fragment.
bool starts_new_call(const ToolCall& piece, const ToolCall& existing) {
  if (!piece.id.empty() && !existing.id.empty()) return piece.id != existing.id;
  if (piece.name.empty() || existing.name.empty()) return false;
  return piece.name != existing.name || (!piece.arguments.empty() && json::accept(existing.arguments));
}

void append_piece(json& text, const json& more) {
  if (!text.is_string()) text = "";
  text.get_ref<std::string&>() += more.get_ref<const std::string&>();
}

// OpenRouter streams one block of reasoning as consecutive entries of the same type, and checks the joined block
// against its signature. Their indexes don't identify the block.
void append_reasoning_entry(json& list, const json& entry) {
  const std::string type = text_at(entry, "type");
  const char* const field = type == "reasoning.text" ? "text" : "summary";
  const bool continues = is_one_of({"reasoning.text", "reasoning.summary"}, type) && !list.empty() &&
                         text_at(list.back(), "type") == type &&
                         (text_at(list.back(), "signature").empty() || text_at(entry, field).empty());
  if (!continues) return list.push_back(entry);
  for (const auto& member : entry.items()) {
    const json& value = member.value();
    if (member.key() == field && value.is_string()) {
      append_piece(list.back()[field], value);
    } else if (!value.is_null() && value != "") {
      list.back()[member.key()] = value;
    }
  }
}

// Copies the members of a message or a call into `merged`, except for the `known` ones. Reasoning is streamed in
// pieces, which are joined, while other strings may be repeated in every event.
void merge_unknown_members(json& merged, const json& source, std::initializer_list<std::string_view> known,
                           bool is_streamed) {
  if (!source.is_object()) return;
  for (const auto& member : source.items()) {
    const json& value = member.value();
    if (is_one_of(known, member.key()) || value.empty()) continue;
    json& target = merged[member.key()];
    if (is_streamed && value.is_string() && (member.key().starts_with("reasoning") || member.key() == "thinking")) {
      append_piece(target, value);
    } else if (is_streamed && value.is_array()) {
      if (!target.is_array()) target = json::array();
      for (const json& entry : value) append_reasoning_entry(target, entry);
    } else if (value.is_object() && target.is_object()) {
      merge_unknown_members(target, value, {}, is_streamed);
    } else {
      target = value;
    }
  }
}

}  // namespace

std::string text_of_parts(const json& parts) {
  std::string text;
  for (const json& part : parts) {
    const std::string type = text_at(part, "type");
    if (type == "text" || type == "output_text") text += text_at(part, "text");
    if (type == "message") text += text_of_parts(member_at(part, "content"));
  }
  return text;
}

ServerError::ServerError(const std::string& body, const SecretMask& mask)
    : text(mask(body).substr(0, max_error_bytes)) {
  const json parsed = json::parse(body, nullptr, false);
  if (!parsed.contains("error") && text_at(parsed, "type") != "error") return;
  const json& error = parsed.contains("error") ? parsed["error"] : parsed;
  const auto read = [&error](const char* name, std::string& to) {
    if (error.is_object() && error.contains(name) && error[name].is_string()) to = error[name];
  };
  if (error.is_string()) text = error;
  read("message", text);
  text = mask(std::move(text));
  read("param", part);
}

// A lenient view of a JSON object: members that are missing or have a different type read as empty.
struct ResponseParser::Event {
  explicit Event(const json& object) : node(object) {}
  const json& operator[](const char* name) const { return member_at(node, name); }
  Event at(const char* name) const { return Event((*this)[name]); }
  std::string string(const char* name) const {
    const json& value = (*this)[name];
    return value.is_string() ? value.get<std::string>() : "";
  }
  std::uint64_t number(const char* name) const {
    const json& value = (*this)[name];
    return value.is_number_unsigned() ? value.get<std::uint64_t>() : 0;
  }
  const json& node;
};

std::string ResponseParser::read(const std::string& bytes) {
  partial_line_ += bytes;
  std::string text;
  std::size_t begin = 0;
  for (std::size_t end; (end = partial_line_.find('\n', begin)) != std::string::npos; begin = end + 1) {
    std::string_view line = std::string_view(partial_line_).substr(begin, end - begin);
    if (!line.empty() && line.back() == '\r') line.remove_suffix(1);
    if (line.starts_with("data:")) {
      has_events_ = true;
      take_event(std::string(line.substr(5)), text);
    } else if (!line.starts_with(':') && !line.starts_with("event:") && !line.starts_with("id:") &&
               !line.starts_with("retry:")) {
      plain_ += line;
    }
  }
  partial_line_.erase(0, begin);
  completion.text += text;
  return text;
}

std::string ResponseParser::end() {
  const bool has_last_event = partial_line_.starts_with("data:") && (json::accept(partial_line_.substr(5)) ||
                                                                     partial_line_.find("[DONE]") != std::string::npos);
  const std::string last = has_last_event ? read("\n") : "";
  std::string text;
  if (!split_event_.empty()) {
    read_event(split_event_, text);
  } else if (!is_complete_ && !has_events_ && !partial_line_.starts_with("data:")) {
    plain_ = repair_json(plain_ + partial_line_);
    if (json::accept(plain_)) read_event(plain_, text);
  }
  completion.text += text;
  return last + text;
}

bool ResponseParser::is_unknown_format() const {
  return !is_complete_ && !has_events_ && !plain_.empty() && (plain_.front() != '{' || json::accept(plain_));
}

std::string ResponseParser::rejection_reason(bool has_tools) const {
  const std::vector<ToolCall>& calls = completion.calls;
  const auto is_nameless = [](const ToolCall& call) { return call.name.empty(); };
  if ((has_nameless_call_ && calls.empty()) || std::any_of(calls.begin(), calls.end(), is_nameless))
    return "it calls a tool that it does not name";
  if (!calls.empty() && !has_tools)
    return "it calls the tool " + calls.front().name + ", which it wasn't offered by Prompt::tools";
  if (!refusal_.empty()) return "it refuses: " + mask_(refusal_);
  if (is_filtered_) return "a content filter has stopped its answer";
  if (completion.is_cut && !calls.empty())
    return std::string("it has used up its tokens in the middle of a tool call") + token_limit_hint;
  if (completion.is_cut && completion.text.empty())
    return std::string("it has used up its tokens before it began to answer") + token_limit_hint;
  return completion.text.empty() && calls.empty() && !has_ended_turn_ ? "its answer is empty" : "";
}

bool ResponseParser::has_filled_context(std::uint64_t max_tokens) const {
  if (!completion.is_cut || reports_full_context_) return reports_full_context_;
  // llama.cpp reports both limits as "length". Its contexts are multiples of 256 tokens, and it may stop one token
  // short.
  const std::uint64_t total = completion.prompt_tokens + completion.answer_tokens;
  return total > 0 && completion.answer_tokens < max_tokens && (total + 1) % 256 <= 1;
}

json ResponseParser::parts() const {
  json parts = parts_;
  for (json& part : parts) {
    if (is_responses_ || !member_at(part, "input").is_string()) continue;
    const json input = json::parse(text_at(part, "input"), nullptr, false);  // The input was streamed as text.
    part["input"] = input.is_object() ? input : json::object();
  }
  return parts;
}

std::string ResponseParser::thoughts() const {
  const bool is_plain_text =
      parts_.size() == 1 && parts_[0] == json{{"type", "text"}, {"text", text_at(parts_[0], "text")}};
  json all = thoughts_;
  if (!parts_.empty() && !is_plain_text) {
    all = {{"form", is_responses_ ? "responses" : "anthropic"}, {"parts", parts()}};
    if (!container.empty()) all["container"] = container;
  }
  if (std::any_of(call_extras_.begin(), call_extras_.end(), [](const json& extras) { return !extras.is_null(); }))
    all["tool_calls"] = call_extras_;
  return all.is_null() ? "" : all.dump();
}

// Some servers split a surrogate pair across two events. The event with the high surrogate is held back until the next
// one supplies the low surrogate.
void ResponseParser::take_event(std::string data, std::string& text) {
  if (!split_event_.empty()) {
    if (const std::size_t offset = find_lone_surrogate(data); has_surrogate_at(data, offset, true)) {
      split_event_.insert(find_lone_surrogate(split_event_) + surrogate_bytes, data, offset, surrogate_bytes);
      data.erase(offset, surrogate_bytes);
    }
    read_event(std::exchange(split_event_, {}), text);
  }
  if (has_surrogate_at(data, find_lone_surrogate(data), false)) {
    split_event_ = std::move(data);
  } else {
    read_event(data, text);
  }
}

void ResponseParser::read_event(std::string_view data, std::string& text) {
  if (data.find("[DONE]") != std::string_view::npos && data.find('{') == std::string_view::npos) {
    is_complete_ = true;
    return;
  }
  const json parsed = read_json(data);
  // Skipping an unreadable event would silently change the answer.
  if (parsed.is_discarded() && data.find('{') != std::string_view::npos)
    problem = mask_(std::string(data)).substr(0, max_error_bytes) + ", which isn't JSON";
  if (!parsed.is_object()) return;
  const Event event(parsed);
  if (!event["error"].is_null() || event["type"] == "error") {
    error_body = data;
    problem = ServerError(error_body, mask_).text;
    status = int(event.at("error").number("code"));
  }
  if (event["object"] == "response" || event.string("type").starts_with("response.")) return read_response(event, text);
  if (event["type"].is_string() && event["choices"].is_null()) return read_message(event, text);
  if (const Event usage = event.at("usage"); usage.node.is_object()) {
    completion.prompt_tokens = usage.number("prompt_tokens");
    completion.answer_tokens = usage.number("completion_tokens");
  }
  const json& choices = event["choices"];
  if (choices.is_array() && !choices.empty()) read_choice(Event(choices[0]), text);
}

std::size_t ResponseParser::position_of(const ToolCall& piece, std::int64_t index) {
  for (std::size_t i = indexes_.size(); i-- > 0;) {
    if (indexes_[i] != index) continue;
    if (starts_new_call(piece, completion.calls[i])) break;
    return i;
  }
  indexes_.push_back(index);
  call_extras_.emplace_back();
  completion.calls.emplace_back();
  return indexes_.size() - 1;
}

void ResponseParser::read_choice(const Event& choice, std::string& text) {
  // A "message" is the whole answer at once, except that Perplexity also attaches the text so far to each delta.
  const bool is_message = choice["message"].is_object() && !(has_events_ && choice["delta"].is_object());
  const Event part = choice.at(is_message ? "message" : "delta");
  is_complete_ = is_complete_ || is_message;
  text += part.string("content");
  if (part["content"].is_array()) {  // A list of parts, some of which may be reasoning.
    for (const json& element : part["content"]) text += text_at(element, "text");
  }
  refusal_ += part.string("refusal");
  merge_unknown_members(thoughts_, part.node, {"role", "content", "refusal", "tool_calls", "function_call"},
                        !is_message);
  const auto add_call_fragment = [this](const Event& function, std::int64_t index, const std::string& id) {
    const json& raw_arguments = function["arguments"];
    const std::string arguments = raw_arguments.is_object() ? raw_arguments.dump() : function.string("arguments");
    const ToolCall piece{id, function.string("name"), arguments};
    const std::size_t position = position_of(piece, index);
    ToolCall& call = completion.calls[position];
    if (call.id.empty()) call.id = piece.id;
    if (call.name.empty()) call.name = piece.name;
    call.arguments += piece.arguments;
    return position;
  };
  const json& calls = part["tool_calls"];
  for (std::size_t i = 0; calls.is_array() && i < calls.size(); ++i) {
    const Event call(calls[i]);
    const json& index = call["index"];
    const std::int64_t call_index = index.is_number_integer() ? index.get<std::int64_t>() : std::int64_t(i);
    const std::size_t position = add_call_fragment(call.at("function"), call_index, call.string("id"));
    merge_unknown_members(call_extras_[position], call.node, {"index", "id", "type", "function"}, !is_message);
  }
  // llama-cpp-python also sends each call in the legacy format.
  if (const Event legacy = part.at("function_call"); legacy.node.is_object() && calls.empty())
    add_call_fragment(legacy, 0, "");
  const std::string finish_reason = choice.string("finish_reason");
  if (finish_reason.empty() || finish_reason == "null") return;  // Some servers send "null" while the answer continues.
  is_complete_ = true;
  if (is_server_failure(finish_reason) && problem.empty()) problem = "finish_reason " + finish_reason;
  completion.is_cut = is_truncation(finish_reason);
  reports_full_context_ = is_context_limit(finish_reason);
  is_filtered_ = finish_reason == "content_filter";
  has_nameless_call_ = finish_reason == "tool_calls" || finish_reason == "function_call";
  has_ended_turn_ = has_ended_turn_ || (part.node.is_object() && ends_turn(finish_reason));
}

void ResponseParser::read_block(const Event& block, std::string& text) {
  block_type_ = block.string("type");
  parts_.push_back(block.node);
  if (block_type_ == "text") text += block.string("text");
  if (block_type_ != "tool_use") return;
  const json& input = block["input"];
  completion.calls.push_back({block.string("id"), block.string("name"), input.empty() ? "" : input.dump()});
}

void ResponseParser::extend_part(const Event& delta) {
  if (parts_.empty() || !parts_.back().is_object()) return;
  json& part = parts_.back();
  for (const auto& member : delta.node.items()) {
    const std::string& name = member.key();
    if (name == "type" || !member.value().is_string() || member.value() == "") continue;
    append_piece(part[name == "partial_json" ? "input" : name], member.value());
  }
  if (delta["citation"].is_null()) return;
  json& citations = part["citations"];
  if (!citations.is_array()) citations = json::array();
  citations.push_back(delta["citation"]);
}

void ResponseParser::read_message(const Event& event, std::string& text) {
  const std::string type = event.string("type");
  const auto update_usage = [this](const Event& usage) {
    const std::uint64_t input = usage.number("input_tokens") + usage.number("cache_read_input_tokens") +
                                usage.number("cache_creation_input_tokens");
    completion.prompt_tokens = std::max(completion.prompt_tokens, input);
    completion.answer_tokens = std::max(completion.answer_tokens, usage.number("output_tokens"));
  };
  if (type == "content_block_start") {
    read_block(event.at("content_block"), text);
  } else if (type == "content_block_delta") {
    const Event delta = event.at("delta");
    text += delta.string("text");
    if (block_type_ == "tool_use") completion.calls.back().arguments += delta.string("partial_json");
    extend_part(delta);
  } else if (type == "message") {  // The whole answer at once.
    for (const json& block : event["content"]) read_block(Event(block), text);
  }
  update_usage(event.at("usage"));
  update_usage(event.at("message").at("usage"));
  is_complete_ = is_complete_ || type == "message_stop" || type == "message";
  const Event details = type == "message" ? event : event.at("delta");
  if (const std::string id = details.at("container").string("id"); !id.empty()) container = id;
  const std::string stop_reason = details.string("stop_reason");
  if (stop_reason.empty()) return;
  is_paused_ = stop_reason == "pause_turn";
  completion.is_cut = is_truncation(stop_reason);
  reports_full_context_ = is_context_limit(stop_reason);
  if (stop_reason == "refusal") {
    const Event stop_details = details.at("stop_details");
    refusal_ = stop_details.string("explanation").empty() ? "it gives no reason" : stop_details.string("explanation");
    if (!stop_details.string("category").empty()) refusal_ += " (" + stop_details.string("category") + ")";
  }
  has_ended_turn_ = ends_turn(stop_reason) && (type != "message" || event["content"].is_array());
}

void ResponseParser::read_item(const Event& item) {
  if (!item.node.is_object()) return;
  parts_.push_back(item.node);
  if (item["type"] == "function_call")
    completion.calls.push_back({item.string("call_id"), item.string("name"), item.string("arguments")});
  for (const json& content : item["content"]) refusal_ += text_at(content, "refusal");
}

void ResponseParser::read_response(const Event& event, std::string& text) {
  is_responses_ = true;
  const std::string type = event.string("type");
  if (type == "response.output_text.delta") text += event.string("delta");
  if (type == "response.output_item.done") read_item(event.at("item"));
  if (!is_one_of({"", "response.completed", "response.incomplete", "response.failed"}, type)) return;
  const Event response = type.empty() ? event : event.at("response");
  const std::string state = type.empty() ? response.string("status") : type.substr(type.find('.') + 1);
  is_complete_ = true;
  if (!response["output"].empty()) {  // Some servers leave "output" empty, having already streamed the items.
    parts_.clear();
    completion.calls.clear();
    refusal_.clear();
    for (const json& item : response["output"]) read_item(Event(item));
  }
  const std::string whole = text_of_parts(parts_), streamed = completion.text + text;
  if (whole.starts_with(streamed)) text += whole.substr(streamed.size());
  completion.prompt_tokens = response.at("usage").number("input_tokens");
  completion.answer_tokens = response.at("usage").number("output_tokens");
  has_ended_turn_ = state == "completed";
  is_filtered_ = response.at("incomplete_details")["reason"] == "content_filter";
  completion.is_cut = state == "incomplete" && !is_filtered_;
  if (has_ended_turn_ || state == "incomplete") return;
  const Event error = response.at("error");
  error_body = error.node.dump();
  problem = error.string("message").empty() ? "status " + state : mask_(error.string("message"));
  status = is_one_of({"", "server_error", "rate_limit_exceeded"}, error.string("code")) ? 0 : 400;
}

}  // namespace workloads::agents
