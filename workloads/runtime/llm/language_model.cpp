#include "workloads/runtime/llm/language_model.h"

#include <nlohmann/json.hpp>
#include <random>
#include <regex>

#include "workloads/runtime/agents/deadline.h"
#include "workloads/runtime/llm/answer_cache.h"
#include "workloads/runtime/llm/http.h"
#include "workloads/runtime/llm/rate_limiter.h"
#include "workloads/runtime/llm/request_body.h"
#include "workloads/runtime/llm/response_parser.h"

namespace workloads::agents {

using nlohmann::json;

// The request fields that this model has rejected. Later requests omit them.
struct RejectedFields {
  std::atomic<bool> max_tokens{false}, stream{false}, stream_options{false}, thoughts{false};
};

namespace {

constexpr std::uint64_t bytes_per_token = 4;  // A rough figure for English text.
constexpr int max_pauses = 10;                // How often Anthropic's server may pause in one answer.
constexpr Duration min_backoff = std::chrono::milliseconds{500}, max_backoff = std::chrono::seconds{30};

// Returns whether the server is overloaded or a gateway failed. Other statuses mean that the request is wrong.
bool is_transient_status(int status) {
  return status == 0 || status == 408 || status == 425 || status == 429 || (status >= 500 && status != 501);
}

// Returns whether an error means that messages mustn't contain the model's reasoning. Servers also mention reasoning if
// it's missing, or if a setting doesn't suit a reasoning model. js/model_client.mjs does the same.
bool refuses_thoughts(const std::string& error_body) {
  static const std::regex name(R"re(\breasoning_content\b|['"`.]reasoning['"`\\:])re");
  static const std::regex refusal(
      "unsupported|(not|n't) support|unknown|unrecogni[sz]ed|unexpected|not (permitted|allowed)|forbidden|remove",
      std::regex::icase);
  return std::regex_search(error_body, name) && std::regex_search(error_body, refusal);
}

// A request body without the fields that the model has rejected. The flags show which optional fields remain.
struct AdaptedRequest {
  AdaptedRequest(const std::string& full_body, const RejectedFields& rejected)
      : body(full_body),
        has_max_tokens(!rejected.max_tokens),
        has_stream(!rejected.stream),
        has_stream_options(has_stream && !rejected.stream_options),
        has_thoughts(!rejected.thoughts) {
    if (has_max_tokens && has_stream_options && has_thoughts) return;
    json changed = json::parse(full_body);
    if (!has_thoughts) {
      for (json& message : changed["messages"]) {
        message.erase("reasoning");
        message.erase("reasoning_content");
      }
    }
    if (!has_stream) changed.erase("stream");
    if (!has_stream_options) changed.erase("stream_options");
    if (!has_max_tokens && changed.contains("max_tokens")) {
      changed["max_completion_tokens"] = changed["max_tokens"];
      changed.erase("max_tokens");
    }
    body = changed.dump();
  }
  // Records the fields that the server's error rejects. Returns true if there are any, so that a retry may succeed.
  bool record_rejection(const std::string& error_body, RejectedFields& rejected, const std::string& url) const {
    const bool needs_new_name = has_max_tokens && error_body.find("max_completion_tokens") != std::string::npos;
    const bool rejects_stream = has_stream && ServerError(error_body).part == "stream";
    const bool rejects_stream_options = has_stream_options && error_body.find("stream_options") != std::string::npos;
    const auto has_text = [this](const char* name) { return body.find(name) != std::string::npos; };
    const bool rejects_thoughts = has_thoughts && refuses_thoughts(error_body) &&
                                  (has_text("\"reasoning\":\"") || has_text("\"reasoning_content\":\""));
    if (needs_new_name) rejected.max_tokens = true;
    if (rejects_stream) rejected.stream = true;
    if (rejects_stream_options) rejected.stream_options = true;
    if (rejects_thoughts && !rejected.thoughts.exchange(true))
      print_warning(url + " refuses to get its model's thoughts back, so they're left out from now on; it said: " +
                    ServerError(error_body).text);
    return needs_new_name || rejects_stream || rejects_stream_options || rejects_thoughts;
  }
  std::string body;
  bool has_max_tokens, has_stream, has_stream_options, has_thoughts;
};

// Exponential backoff, with jitter so that agents don't all retry at the same time.
Duration backoff_delay(int attempt) {
  thread_local std::minstd_rand random{std::random_device{}()};
  const Duration longest = std::min(max_backoff, min_backoff * (1 << std::min(attempt, 10)));
  return longest / 2 + Duration(std::int64_t(double(longest.count()) / 2 * (double(random()) / double(random.max()))));
}

// Some servers give tool calls no ID, or the same one to all.
void assign_call_ids(std::vector<ToolCall>& calls) {
  for (std::size_t i = 0; i < calls.size(); ++i) {
    const auto has_same_id = [&](const ToolCall& other) { return other.id == calls[i].id; };
    if (calls[i].id.empty() || std::any_of(calls.begin(), calls.begin() + std::ptrdiff_t(i), has_same_id))
      calls[i].id = "call_" + std::to_string(i) + "_" + calls[i].name;
  }
}

std::string in_seconds(Duration time) {
  return std::to_string(std::chrono::duration_cast<std::chrono::seconds>(time).count()) + " s";
}

// The deadline of a question. check() throws once it has passed, or if the agent is asked to end.
class QuestionDeadline {
 public:
  QuestionDeadline(const Context& self, const ModelOptions& options, Duration timeout)
      : self_(self), plan_(options), time_(timeout) {}
  Duration left() const { return time_.left(); }
  void check(const std::string& detail) const {
    if (self_.is_dismissed()) throw ModelError("the agent is asked to end, so its question was cancelled", 0);
    if (time_.is_over()) throw ModelError(plan_.url + " has not answered in time; " + detail, 0);
  }

 private:
  const Context& self_;
  const ModelOptions& plan_;
  const Deadline time_;
};

// `body` and `prompt` must outlive the task.
Task<Completion> request_completion(Context& self, std::shared_ptr<const ModelOptions> options,
                                    std::shared_ptr<RateLimiter> limiter, std::shared_ptr<RejectedFields> rejected,
                                    const std::string& body, const Prompt& prompt, QuestionDeadline deadline,
                                    LanguageModel::Hear on_text) {
  RateLimiter::Turn turn(*limiter, self.address(), body.size() / bytes_per_token + prompt.tokens);
  for (;;) {
    const std::uint64_t ticket = self.new_ticket();
    const std::optional<Duration> wait = turn.wait(ticket);
    if (!wait) break;
    co_await Interruptible(self, ticket, std::min(*wait, deadline.left()));
    deadline.check("the question waited for its turn (ModelOptions::calls and tokens_per_minute)");
  }

  std::string reason;
  std::string continuation;  // The request that continues after a pause.
  Completion partial;        // The part of the answer before the pause.
  json parts = json::array();
  int pauses = 0;
  for (int attempt = 1;; ++attempt) {
    const AdaptedRequest adapted(continuation.empty() ? body : continuation, *rejected);
    HttpRequest request{address_of(*options), adapted.body, headers_of(*options), options->authorities};
    request.is_repeatable = true;
    const std::shared_ptr<HttpCall> call = self.core().service<Http>()->begin(std::move(request));
    ResponseParser parser(parts);
    HttpCall::News progress;
    std::string refusal;
    do {
      const Duration time = deadline.left();
      progress = co_await call->next(self, time);
      if (!progress.is_over && progress.body.empty())
        deadline.check(reason.empty() ? "see whether it hangs" : "before that, " + reason);
      if (progress.status == 200) {
        std::string piece = parser.read(progress.body);
        if (progress.is_over && progress.problem.empty()) piece += parser.end();
        if (on_text && !piece.empty()) on_text(piece);
      } else {
        refusal += progress.body;
      }
    } while (!progress.is_over);

    Completion& completion = parser.completion;
    if (progress.status == 200 && parser.is_complete() && parser.problem.empty()) {
      completion.tries = attempt;
      completion.text.insert(0, partial.text);
      completion.prompt_tokens += partial.prompt_tokens;
      completion.answer_tokens += partial.answer_tokens;
      if (parser.is_paused()) {
        if (++pauses > max_pauses)
          throw ModelError(options->url + " gives no answer: it paused more than " + std::to_string(max_pauses) +
                               " times to run tools; ask for less at once",
                           progress.status);
        partial = std::move(completion);
        parts = parser.parts();
        continuation = body_after_pause(body, parser);
        --attempt;  // A pause isn't a failed attempt.
        continue;
      }
      if (completion.prompt_tokens + completion.answer_tokens > 0)
        turn.count(completion.prompt_tokens + completion.answer_tokens);
      if (const std::string rejection = parser.rejection_reason(!prompt.tools.empty()); !rejection.empty())
        throw ModelError(options->url + " gives no answer: " + rejection, progress.status);
      assign_call_ids(completion.calls);
      completion.thoughts = parser.thoughts();
      co_return std::move(completion);
    }
    if ((progress.status == 400 || progress.status == 422) &&
        adapted.record_rejection(refusal, *rejected, options->url)) {
      --attempt;  // Adapting the request doesn't use up an attempt.
      continue;
    }
    if (!parser.problem.empty()) {
      reason = "it said: " + parser.problem;
    } else if (progress.status == 200 && progress.problem.empty() && parser.is_unknown_format()) {
      throw ModelError(
          address_of(*options) + " does not answer as chat completions do: " + ServerError(parser.plain()).text,
          progress.status);
    } else if (progress.status == 200) {
      reason = "its answer broke off" + (progress.problem.empty() ? "" : " (" + progress.problem + ")");
    } else if (progress.status == 0) {
      reason = "it could not be reached (" + progress.problem + ")";
    } else {
      const ServerError error(refusal);
      reason = "it answered " + std::to_string(progress.status) + ": " + error.text;
      if (json::parse(prompt.settings, nullptr, false).contains(error.part))
        reason += "; change \"" + error.part + "\" in Prompt::settings, or leave it out";
    }
    const std::string message = options->url + " gives no answer: " + reason;
    const int status = parser.status != 0 ? parser.status : progress.status;
    if (status != 200 && !is_transient_status(status)) throw ModelError(message, status);
    if (on_text && !completion.text.empty())
      throw ModelError(message + "; a part of the answer was heard", progress.status);
    if (attempt == options->tries)
      throw ModelError(message + "; " + std::to_string(attempt) + " tries", progress.status);
    const Duration delay = std::max(progress.retry_after, backoff_delay(attempt - 1));
    if (delay >= deadline.left())
      throw ModelError(message + "; the next try would be in " + in_seconds(delay) + ", and there is less time",
                       progress.status);
    const std::uint64_t ticket = self.new_ticket();
    co_await Interruptible(self, ticket, delay);
    deadline.check("before that, " + reason);
  }
}

}  // namespace

LanguageModel::LanguageModel(System& system, ModelOptions options) {
  while (!options.url.empty() && options.url.back() == '/') options.url.pop_back();
  const bool is_secure = options.url.rfind("https://", 0) == 0;
  if (!is_secure && options.url.rfind("http://", 0) != 0)
    throw std::invalid_argument("ModelOptions::url is https://host/v1 or the like, and not '" + options.url + "'");
  if (!is_secure && !options.key.empty() && !is_loopback_url(options.url))
    throw std::invalid_argument("all could read the key on its way to " + options.url + "; use https://");
  if (options.key.find_first_of("\r\n") != std::string::npos)
    throw std::invalid_argument("ModelOptions::key has a line break; remove it");
  if (options.calls == 0 || options.tries < 1)
    throw std::invalid_argument("ModelOptions::calls and ::tries are at least 1");
  turns_ = std::make_shared<RateLimiter>(system.core(), options.calls, options.tokens_per_minute);
  refused_ = std::make_shared<RejectedFields>();
  if (!options.answers.empty())
    answers_ = std::make_shared<AnswerCache>(system.core(), options.answers, options.answers_bytes);
  plan_ = std::make_shared<const ModelOptions>(std::move(options));
}

Task<Completion> LanguageModel::begin(Context& self, Prompt prompt, Duration timeout, Hear on_text) const {
  const std::shared_ptr<const ModelOptions> options = plan_;
  const std::shared_ptr<RateLimiter> limiter = turns_;
  const std::shared_ptr<RejectedFields> rejected = refused_;
  const std::shared_ptr<AnswerCache> cache = answers_;
  const QuestionDeadline deadline(self, *options, timeout);
  const std::string body = body_of(*options, prompt);
  if (!cache || !prompt.tools.empty())
    co_return co_await request_completion(self, options, limiter, rejected, body, prompt, deadline, on_text);

  ++cache->asked;
  AnswerCache::Wish pending(*cache, options->url + "\n" + body, self.address());
  std::optional<Completion> cached;
  for (;;) {
    const std::uint64_t ticket = self.new_ticket();
    if (pending.is_first(ticket)) break;
    cached = pending.answer();
    if (cached) break;
    co_await Interruptible(self, ticket, deadline.left());
    cached = pending.answer();
    if (cached) break;
    deadline.check("another agent had asked the same, and waits as well");
  }
  if (cached) {
    ++cache->joined;
  } else {
    const auto find = [&cache, &pending] { return cache->file.find(pending.question()); };
    cached = co_await self.elsewhere(find);
    cache->kept += cached.has_value();
  }
  if (cached) {
    const std::uint64_t reported_tokens = cached->prompt_tokens + cached->answer_tokens;
    cache->saved_tokens +=
        reported_tokens > 0 ? reported_tokens : (body.size() + cached->text.size()) / bytes_per_token;
    cached->tries = 0;
    pending.finish(*cached);
    if (on_text && !cached->text.empty()) on_text(cached->text);
    co_return std::move(*cached);
  }
  Completion completion;
  try {
    completion = co_await request_completion(self, options, limiter, rejected, body, prompt, deadline, on_text);
  } catch (const ModelError& e) {
    // The other waiting agents would get the same error.
    if (e.status != 0 && !is_transient_status(e.status)) pending.fail(std::current_exception());
    throw;
  }
  const auto keep = [&cache, &pending, &completion] { cache->file.keep(pending.question(), completion); };
  if (!completion.text.empty()) co_await self.elsewhere(keep);
  pending.finish(completion);
  co_return completion;
}

CacheStats LanguageModel::saved() const {
  if (!answers_) return {};
  return {answers_->asked, answers_->kept, answers_->joined, answers_->saved_tokens};
}

}  // namespace workloads::agents
