#include "workloads/runtime/llm/language_model.h"

#include <algorithm>
#include <cstdlib>
#include <deque>
#include <nlohmann/json.hpp>
#include <random>

#include "workloads/runtime/agents/deadline.h"
#include "workloads/runtime/llm/answer_cache.h"
#include "workloads/runtime/llm/http.h"
#include "workloads/runtime/llm/rate_limiter.h"
#include "workloads/runtime/llm/replica_router.h"
#include "workloads/runtime/llm/request_body.h"
#include "workloads/runtime/llm/response_parser.h"
#include "workloads/runtime/llm/secrets.h"
#include "workloads/runtime/llm/server_quirks.h"
#include "workloads/runtime/llm/url.h"

namespace workloads::agents {

using nlohmann::json;

namespace {

constexpr int max_pauses = 10;  // How often Anthropic's server may pause during one answer.
constexpr Duration min_backoff = std::chrono::milliseconds{500}, max_backoff = std::chrono::seconds{30};
// Without a time limit, a longer Retry-After is an error, because the program would seem to hang.
constexpr Duration max_wait_without_timeout = std::chrono::minutes{5};

std::string header_of(const HttpCall::News& response, std::string_view name) {
  return HttpResponse{.body = {}, .headers = response.headers}.header(name);
}

// Returns the wait that the server asks for. OpenAI's retry-after-ms is more precise than Retry-After.
Duration requested_wait(const HttpCall::News& response) {
  const double ms = std::strtod(header_of(response, "retry-after-ms").c_str(), nullptr);
  return ms > 0 ? std::chrono::milliseconds{std::int64_t(std::min(ms, 1e9))} : response.retry_after;
}

// Exponential backoff, with jitter so that agents don't all retry at the same time.
Duration backoff_delay(int attempt) {
  thread_local std::minstd_rand random{std::random_device{}()};
  const Duration max_delay = std::min(max_backoff, min_backoff * (1 << std::min(attempt, 10)));
  return max_delay / 2 +
         Duration(std::int64_t(double(max_delay.count()) / 2 * (double(random()) / double(random.max()))));
}

// Some servers give tool calls no ID, or give all calls the same ID.
void assign_call_ids(std::vector<ToolCall>& calls) {
  for (std::size_t i = 0; i < calls.size(); ++i) {
    const auto has_same_id = [&](const ToolCall& other) { return other.id == calls[i].id; };
    if (calls[i].id.empty() || std::any_of(calls.begin(), calls.begin() + std::ptrdiff_t(i), has_same_id))
      calls[i].id = "call_" + std::to_string(i) + "_" + calls[i].name;
  }
}

std::string no_answer_from(const std::string& server, const std::string& reason) {
  return server + " gives no answer: " + reason;
}

std::string format_whole_seconds(Duration time) {
  return std::to_string(std::chrono::duration_cast<std::chrono::seconds>(time).count()) + " s";
}

// The deadline of a question. check() throws once it has passed, or if the agent is asked to end.
class QuestionDeadline {
 public:
  QuestionDeadline(const Context& self, Duration timeout)
      : self_(self), deadline_(timeout), is_limited_(timeout < forever) {}
  Duration left() const { return deadline_.left(); }
  bool is_limited() const { return is_limited_; }
  void check(const std::string& url, const std::string& detail) const {
    if (self_.is_dismissed()) throw ModelError("the agent is asked to end, so its question was cancelled", 0);
    if (deadline_.is_over()) throw ModelError(url + " has not answered in time; " + detail, 0);
  }

 private:
  const Context& self_;
  const Deadline deadline_;
  const bool is_limited_;
};

// Returns the base address of one server. Throws std::invalid_argument.
Url checked_url(const std::string& text, const ModelOptions& options, const std::vector<std::string>& headers) {
  Url url = Url(text, "ModelOptions::url").with_path_suffix("");
  if (url.is_exposed() && !options.key.empty())
    throw std::invalid_argument("all could read the key on its way to " + url.shown() + "; use https://");
  if (url.is_exposed() && !headers.empty())
    throw std::invalid_argument("anyone could read the headers on their way to " + url.shown() + "; use https://");
  if (url.is_exposed() && url.has_credentials())
    throw std::invalid_argument("anyone could read the password on its way to " + url.shown() + "; use https://");
  return url;
}

// Throws std::invalid_argument.
const ModelOptions& checked_options(const ModelOptions& options, const std::vector<std::string>& headers) {
  if (options.key.find_first_of("\r\n") != std::string::npos)
    throw std::invalid_argument("ModelOptions::key has a line break; remove it");
  for (const std::string& header : headers) {
    if (header.find(':') == std::string::npos || header.find_first_of("\r\n") != std::string::npos)
      throw std::invalid_argument("a model's header must be one line of the form 'Name: value'");
  }
  if (options.calls == 0 || options.tries < 1)
    throw std::invalid_argument("ModelOptions::calls and ::tries are at least 1");
  return options;
}

// Returns a base address for messages.
std::string name_of_server(const Url& url) {
  std::string name = url.shown();
  if (name.ends_with('/')) name.pop_back();
  return name;
}

// Returns what stands for a server in the file of answers. The hidden parts of its address may select the model, but
// may also be secrets, so only their hash is written.
std::string cache_name_of(const Url& url) {
  if (url.shown() == url.text()) return name_of_server(url);
  // A password is left out, because a short one could be found from its hash.
  const std::size_t after_credentials = url.has_credentials() ? url.text().find('@') : 0;
  return name_of_server(url) + "#" + std::to_string(typed::hash_of(url.text().substr(after_credentials)));
}

// One of the servers of a model.
struct Replica {
  Replica(Core& core, const Url& url, const ModelOptions& options)
      : name(name_of_server(url)),
        cache_name(cache_name_of(url)),
        endpoint(url.with_path_suffix(path_of(options.form))),
        limiter(core, options.calls, options.tokens_per_minute) {}
  const std::string name, cache_name;
  const Url endpoint;
  RateLimiter limiter;
  RejectedFields rejected;
};

}  // namespace

// The state that all copies of a LanguageModel share.
struct LanguageModel::Client {
  Client(Core& core, const ReplicaOptions& servers, const ModelOptions& model_options,
         const std::vector<std::string>& extra_headers)
      : options(checked_options(model_options, extra_headers)),
        pause(servers.pause),
        silence_limit(servers.silence_limit),
        router(servers.urls.size(), servers.cache_tokens) {
    for (const std::string& url : servers.urls)
      mask.add(replicas.emplace_back(core, checked_url(url, options, extra_headers), options).endpoint);
    headers = headers_of(options, extra_headers);
    mask.add(headers);
    if (!options.answers.empty()) cache = std::make_unique<AnswerCache>(core, options.answers, options.answers_bytes);
  }
  // Avoids the replica for a while. The other replicas hide its failure from the caller, so this prints it once.
  void record_failure(std::size_t replica, const std::string& message, Duration requested_pause = Duration(0)) {
    const std::uint64_t until_ns = now_ns() + std::uint64_t(std::max(pause, requested_pause).count());
    if (replicas.size() > 1 && router.record_failure(replica, until_ns))
      print_warning(message + "; the other replicas take over");
  }
  // The client, `body` and `prompt` must outlive the task.
  Task<Completion> complete(Context& self, const std::string& body, const Prompt& prompt, QuestionDeadline deadline,
                            Hear on_text, bool is_conversation);

  const ModelOptions options;  // The addresses are in `replicas`.
  const Duration pause, silence_limit;
  std::vector<std::string> headers;
  SecretMask mask;
  std::deque<Replica> replicas;
  ReplicaRouter router;
  std::unique_ptr<AnswerCache> cache;  // Null if caching is off.
};

Task<Completion> LanguageModel::Client::complete(Context& self, const std::string& body, const Prompt& prompt,
                                                 QuestionDeadline deadline, Hear on_text, bool is_conversation) {
  std::size_t replica = router.choose(prompt, now_ns());
  std::size_t failovers = 0;  // Each attempt counts its own.
  std::optional<RateLimiter::Turn> permit;
  std::string reason;
  std::string continuation;  // The request that continues after a pause.
  Completion partial;        // The part of the answer before the pause.
  json parts = json::array();
  int pauses = 0;
  for (int attempt = 1;; ++attempt) {
    const std::string& name = replicas[replica].name;
    RejectedFields& rejected = replicas[replica].rejected;
    if (!permit)
      permit.emplace(replicas[replica].limiter, self.address(), body.size() / bytes_per_token + prompt.tokens);
    for (;;) {
      const std::uint64_t ticket = self.new_ticket();
      const std::optional<Duration> wait = permit->wait(ticket);
      if (!wait) break;
      co_await Interruptible(self, ticket, std::min(*wait, deadline.left()));
      deadline.check(name, "the question waited for its turn (ModelOptions::calls and tokens_per_minute)");
    }
    deadline.check(name, reason.empty() ? "no time was left to ask it" : "before that, " + reason);
    const AdaptedRequest adapted(continuation.empty() ? body : continuation, rejected,
                                 is_conversation && options.form == ApiFormat::anthropic);
    HttpRequest request{replicas[replica].endpoint.text(), adapted.body(), headers, options.authorities};
    request.is_repeatable = true;
    const std::shared_ptr<HttpCall> call = self.core().service<Http>()->begin(std::move(request));
    ResponseParser parser(parts, mask);
    HttpCall::News progress;
    std::string error_response;
    const bool can_fail_over = failovers + 1 < replicas.size();
    do {
      const bool can_repeat = can_fail_over && (!on_text || parser.completion.text.empty());
      const Deadline silence(can_repeat ? silence_limit : forever);
      const Duration time_left = deadline.left();
      progress = co_await call->next(self, silence.left(time_left));
      if (!progress.is_over && (progress.body.empty() || self.is_dismissed() || time_left == Duration(0))) {
        if (progress.status == 0 && deadline.left() == Duration(0))
          record_failure(replica, name + " hasn't answered in time");
        deadline.check(name, reason.empty() ? "see whether it hangs" : "before that, " + reason);
        progress.is_over = silence.is_over();
        if (progress.is_over) progress.problem = "it was silent for " + format_duration(silence_limit);
      }
      if (progress.status == 200) {
        std::string piece = parser.read(progress.body);
        if (progress.is_over && progress.problem.empty()) piece += parser.end();
        if (on_text && !piece.empty()) on_text(piece);
      } else {
        error_response += progress.body;
      }
    } while (!progress.is_over);

    Completion& completion = parser.completion;
    if (progress.status == 200 && parser.is_complete() && parser.problem.empty()) {
      router.record_success(replica);
      completion.tries = attempt;
      const bool has_filled_context = parser.has_filled_context(prompt.tokens);
      if (!parser.is_paused() && pauses == 0) warn_of_dropped_messages(prompt, completion, rejected, name);
      completion.text.insert(0, partial.text);
      completion.prompt_tokens += partial.prompt_tokens;
      completion.answer_tokens += partial.answer_tokens;
      if (parser.is_paused()) {
        if (++pauses > max_pauses)
          throw ModelError(name + " gives no answer: it paused more than " + std::to_string(max_pauses) +
                               " times to run tools; ask for less at once",
                           progress.status);
        partial = std::move(completion);
        parts = parser.parts();
        continuation = body_after_pause(body, parser);
        --attempt;  // A pause isn't a failed attempt.
        continue;
      }
      if (completion.prompt_tokens + completion.answer_tokens > 0)
        permit->count(completion.prompt_tokens + completion.answer_tokens);
      if (has_filled_context && is_conversation)
        throw ContextFull(name + " gives no answer: its context filled up while it was answering", progress.status);
      if (const std::string rejection = parser.rejection_reason(!prompt.tools.empty()); !rejection.empty())
        throw ModelError(no_answer_from(name, rejection), progress.status);
      assign_call_ids(completion.calls);
      completion.thoughts = parser.thoughts();
      co_return std::move(completion);
    }
    const std::string& error_body = progress.status == 200 ? parser.error_body : error_response;
    const bool is_context_full = means_context_full(parser.status != 0 ? parser.status : progress.status, error_body);
    const ServerError error(error_response, mask);
    if (!is_context_full && (progress.status == 400 || progress.status == 422) &&
        adapted.record_rejection(error_response, error, name)) {
      --attempt;  // Adapting the request doesn't use up an attempt.
      continue;
    }
    if (!parser.problem.empty()) {
      reason = "it said: " + parser.problem;
    } else if (progress.status == 200 && progress.problem.empty() && parser.is_unknown_format()) {
      throw ModelError(replicas[replica].endpoint.shown() + " does not answer as " +
                           (options.form == ApiFormat::openai ? "chat completions do: " : "a model's server does: ") +
                           ServerError(parser.plain(), mask).text,
                       progress.status);
    } else if (progress.status == 200) {
      reason = "its answer broke off" + (progress.problem.empty() ? "" : " (" + progress.problem + ")");
    } else if (progress.status == 0) {
      reason = "it could not be reached (" + progress.problem + ")";
    } else {
      reason = "it answered " + std::to_string(progress.status) + ": " + error.text;
      if (json::parse(prompt.settings, nullptr, false).contains(error.part))
        reason += "; change \"" + error.part + "\" in Prompt::settings, or leave it out";
      if (options.form == ApiFormat::openai && error_response.find("v1/responses") != std::string::npos)
        reason += "; set ModelOptions::form to ApiFormat::responses";
    }
    const std::string message = no_answer_from(name, reason);
    const int status = parser.status != 0 ? parser.status : progress.status;
    if (is_context_full) throw ContextFull(message, status);
    if (status == 400 && means_reasoning_expired(error_body)) throw ReasoningExpired(message, status);
    const std::string should_retry = progress.status == 200 ? "" : header_of(progress, "x-should-retry");
    if (!is_worth_retrying(status == 200 ? 0 : status, error_body, should_retry)) throw ModelError(message, status);
    record_failure(replica, message, requested_wait(progress));
    if (on_text && !completion.text.empty())
      throw ModelError(message + "; a part of the answer was heard", progress.status);
    if (const std::size_t next = router.choose(prompt, now_ns()); std::exchange(replica, next) != next) {
      permit.reset();
      if (can_fail_over) {
        ++failovers;
        --attempt;
        continue;
      }
    }
    failovers = 0;
    if (attempt == options.tries)
      throw ModelError(message + "; " + std::to_string(attempt) + " tries", progress.status);
    const Duration delay = std::max(requested_wait(progress), backoff_delay(attempt - 1));
    if (delay >= deadline.left())
      throw ModelError(
          message + "; the next try would be in " + format_whole_seconds(delay) + ", and there is less time",
          progress.status);
    if (delay > max_wait_without_timeout && !deadline.is_limited())
      throw ModelError(message + "; the next try would be in " + format_whole_seconds(delay) +
                           "; to wait that long, give the question a longer time limit",
                       progress.status);
    const std::uint64_t ticket = self.new_ticket();
    co_await Interruptible(self, ticket, delay);
  }
}

LanguageModel::LanguageModel(System& system, ModelOptions options, const std::vector<std::string>& headers) {
  const ReplicaOptions only{.urls = {std::move(options.url)}};
  client_ = std::make_shared<Client>(system.core(), only, options, headers);
}

LanguageModel LanguageModel::with_replicas(System& system, const ReplicaOptions& replicas, const ModelOptions& options,
                                           const std::vector<std::string>& headers) {
  if (replicas.urls.empty() || !options.url.empty())
    throw std::invalid_argument("list the model's servers in ReplicaOptions::urls, and leave ModelOptions::url empty");
  if (replicas.pause <= Duration(0) || replicas.silence_limit <= Duration(0))
    throw std::invalid_argument("ReplicaOptions::pause and ::silence_limit must be longer than 0");
  LanguageModel model;
  model.client_ = std::make_shared<Client>(system.core(), replicas, options, headers);
  return model;
}

Task<Completion> LanguageModel::begin(Context& self, Prompt prompt, Duration timeout, Hear on_text,
                                      bool is_conversation) const {
  const std::shared_ptr<Client> client = client_;
  AnswerCache* const cache = client->cache.get();
  const Replica& first = client->replicas.front();
  const QuestionDeadline deadline(self, timeout);
  const std::string body = body_of(client->options, prompt);
  if (!cache || !prompt.tools.empty())
    co_return co_await client->complete(self, body, prompt, deadline, on_text, is_conversation);

  ++cache->asked;
  AnswerCache::Wish pending(*cache, first.cache_name + "\n" + body, self.address());
  std::optional<Completion> cached;
  for (;;) {
    const std::uint64_t ticket = self.new_ticket();
    if (pending.is_first(ticket)) break;
    cached = pending.answer();
    if (cached) break;
    co_await Interruptible(self, ticket, deadline.left());
    cached = pending.answer();
    if (cached) break;
    deadline.check(first.name, "another agent had asked the same, and waits as well");
  }
  if (cached) {
    ++cache->joined;
  } else {
    const auto look_up_answer = [&cache, &pending] { return cache->file.find(pending.question()); };
    const CancelShield shield(self);  // The lookup is short, and complete() reports a cancellation as ModelError.
    cached = co_await self.elsewhere(look_up_answer);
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
    completion = co_await client->complete(self, body, prompt, deadline, on_text, is_conversation);
  } catch (const ModelError& e) {
    // The other waiting agents would get the same error.
    if (e.status != 0 && !is_worth_retrying(e.status)) pending.fail(std::current_exception());
    throw;
  }
  const auto store_answer = [&cache, &pending, &completion] { cache->file.keep(pending.question(), completion); };
  const CancelShield shield(self);  // The answer has been paid for, so cache it even if cancelled.
  if (!completion.text.empty()) co_await self.elsewhere(store_answer);
  pending.finish(completion);
  co_return completion;
}

CacheStats LanguageModel::saved() const {
  const AnswerCache* const cache = client_->cache.get();
  if (!cache) return {};
  return {cache->asked, cache->kept, cache->joined, cache->saved_tokens};
}

}  // namespace workloads::agents
