#include "workloads/runtime/llm/http.h"

#include <curl/curl.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <ctime>

#include "workloads/runtime/agents/deadline.h"
#include "workloads/runtime/latency.h"
#include "workloads/runtime/llm/url.h"

namespace workloads::agents {
namespace {

constexpr long connect_timeout_ms = 10'000;
// Servers close idle connections, often after five seconds, and a request that is sent at that moment is lost.
constexpr long max_idle_s = 3;
constexpr std::uint64_t drain_timeout_ns = 1'000'000'000;
constexpr std::size_t max_unread_bytes = 64 * 1024 * 1024;  // Bounds the memory of a response that nobody reads.

}  // namespace

bool is_loopback_url(const std::string& url) {
  const std::optional<Url> parsed = Url::parse(url);
  return parsed && parsed->is_loopback();
}

std::string HttpResponse::header(std::string_view name) const {
  const auto equal_ignoring_case = [](char a, char b) {
    return std::tolower(static_cast<unsigned char>(a)) == std::tolower(static_cast<unsigned char>(b));
  };
  for (std::size_t begin = 0, end = 0; (end = headers.find('\n', begin)) != std::string::npos; begin = end + 1) {
    std::string_view line = std::string_view(headers).substr(begin, end - begin);
    if (line.size() <= name.size() || line[name.size()] != ':' ||
        !std::equal(name.begin(), name.end(), line.begin(), equal_ignoring_case))
      continue;
    line.remove_prefix(name.size() + 1);
    const std::size_t first = line.find_first_not_of(" \t"), last = line.find_last_not_of(" \t\r");
    return first == std::string_view::npos ? "" : std::string(line.substr(first, last - first + 1));
  }
  return "";
}

Task<HttpResponse> fetch_from(Context& self, HttpRequest request, Duration timeout,
                              std::function<bool(std::string_view piece)> has_enough) {
  std::string url;
  try {
    url = Url(request.url, "the address for fetch()").shown();
  } catch (const std::invalid_argument& e) {
    throw HttpError(e.what());
  }
  if (self.is_dismissed()) throw HttpError(url + ": the agent is asked to end, so the request wasn't sent");
  const Deadline deadline(timeout);
  const std::shared_ptr<HttpCall> call = self.core().service<Http>()->begin(std::move(request));
  HttpResponse response;
  for (;;) {
    const Duration left = deadline.left();
    HttpCall::News progress = co_await call->next(self, left);
    response.body += progress.body;
    response.status = progress.status;
    response.headers = std::move(progress.headers);
    if (has_enough && has_enough(progress.body)) {
      call->let_end();
      co_return response;
    }
    if (progress.is_over) {
      if (progress.problem.empty()) co_return response;
      throw HttpError(url + " gives no answer: " + progress.problem);
    }
    if (self.is_dismissed()) throw HttpError(url + ": the agent is asked to end, so the call was cancelled");
    if (left == Duration(0)) throw HttpError(url + " has not answered within " + format_duration(timeout));
  }
}

void HttpCall::wake() {
  if (const Address agent = std::exchange(agent_, nobody); agent != nobody) core_.wake(agent, ticket_);
}

Task<HttpCall::News> HttpCall::next(Context& self, Duration timeout) {
  const std::uint64_t ticket = self.new_ticket();
  bool must_wait = false;
  {
    const std::lock_guard lock(mutex_);
    must_wait = news_.body.empty() && !news_.is_over;
    if (must_wait) {
      agent_ = self.address();
      ticket_ = ticket;
    }
  }
  if (must_wait) co_await Interruptible(self, ticket, timeout);
  const std::lock_guard lock(mutex_);
  agent_ = nobody;
  News progress = news_;
  news_.body.clear();
  progress.headers = answer_headers_;
  co_return progress;
}

void HttpCall::let_end() { drop_at_ns_ = now_ns() + drain_timeout_ns; }

Http::Http(Core& core) : core_(core), multi_((curl_global_init(CURL_GLOBAL_DEFAULT), curl_multi_init())) {
  if (multi_ == nullptr) throw std::runtime_error("libcurl cannot be used: it has no memory");
  thread_ = std::thread([this] { run(); });
}

Http::~Http() {
  stop();
  curl_multi_cleanup(multi_);
}

void Http::stop() {
  {
    const std::lock_guard lock(mutex_);
    ends_ = true;
  }
  curl_multi_wakeup(multi_);
  if (thread_.joinable()) thread_.join();
}

std::shared_ptr<HttpCall> Http::begin(HttpRequest request) {
  const std::shared_ptr<HttpCall> call(new HttpCall(std::move(request), core_));
  {
    const std::lock_guard lock(mutex_);
    new_.push_back(call);
  }
  curl_multi_wakeup(multi_);
  // The deleter passes the call to the I/O thread, which keeps it alive until libcurl is done with it.
  return {call.get(), [this, call](HttpCall*) {
            const std::lock_guard lock(mutex_);
            if (ends_) return;
            dropped_.push_back(call);
            curl_multi_wakeup(multi_);
          }};
}

void Http::start(const std::shared_ptr<HttpCall>& call) {
  const HttpRequest& request = call->request_;
  CURL* easy = curl_easy_init();
  curl_slist* headers = nullptr;
  for (const std::string& header : request.headers) headers = curl_slist_append(headers, header.c_str());
  headers = curl_slist_append(headers, "Expect:");  // Some servers send "100 Continue" late, or never.
  call->easy_ = easy;
  call->headers_ = headers;
  curl_easy_setopt(easy, CURLOPT_PRIVATE, call.get());
  curl_easy_setopt(easy, CURLOPT_URL, request.url.c_str());
  curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers);
  if (!request.body.empty()) {
    curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE_LARGE, curl_off_t(request.body.size()));
    curl_easy_setopt(easy, CURLOPT_POSTFIELDS, request.body.c_str());
  }
  if (!request.method.empty()) curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, request.method.c_str());
  const bool is_plain_get = request.body.empty() && request.method.empty();
  if (!is_plain_get && !request.is_repeatable) {
    curl_easy_setopt(easy, CURLOPT_PREREQFUNCTION, before_sending);
    curl_easy_setopt(easy, CURLOPT_PREREQDATA, call.get());
    curl_easy_setopt(easy, CURLOPT_MAXAGE_CONN, max_idle_s);
  }
  curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, on_header);
  curl_easy_setopt(easy, CURLOPT_HEADERDATA, call.get());
  curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, on_body);
  curl_easy_setopt(easy, CURLOPT_WRITEDATA, call.get());
  curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, connect_timeout_ms);
  curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(easy, CURLOPT_TCP_KEEPALIVE, 1L);
  if (!request.authorities.empty()) curl_easy_setopt(easy, CURLOPT_CAINFO, request.authorities.c_str());
  // A proxy couldn't reach our loopback address.
  if (is_loopback_url(request.url)) curl_easy_setopt(easy, CURLOPT_NOPROXY, "*");
  curl_multi_add_handle(multi_, easy);
}

// Aborts a second attempt. If the connection breaks before the response, libcurl may resend the request, although the
// server may have processed it. libcurl does so if the connection was reused, and also on a new connection that other
// requests have shared since, as HTTP/2 allows.
int Http::before_sending(void* call, char*, char*, int, int) {
  return std::exchange(static_cast<HttpCall*>(call)->is_sent_, true) ? CURL_PREREQFUNC_ABORT : CURL_PREREQFUNC_OK;
}

std::size_t Http::on_body(char* bytes, std::size_t size, std::size_t count, void* call) {
  HttpCall& http_call = *static_cast<HttpCall*>(call);
  long status = 0;
  curl_easy_getinfo(http_call.easy_, CURLINFO_RESPONSE_CODE, &status);
  const std::lock_guard lock(http_call.mutex_);
  if (http_call.news_.body.size() > max_unread_bytes) return 0;
  http_call.news_.status = int(status);
  http_call.news_.body.append(bytes, size * count);
  http_call.wake();
  return size * count;
}

// Discards the headers of redirects and interim responses.
std::size_t Http::on_header(char* bytes, std::size_t size, std::size_t count, void* call) {
  HttpCall& http_call = *static_cast<HttpCall*>(call);
  const std::string_view line(bytes, size * count);
  const std::lock_guard lock(http_call.mutex_);
  if (line.starts_with("HTTP/"))
    http_call.answer_headers_.clear();
  else
    http_call.answer_headers_ += line;
  return line.size();
}

// Retry-After has seconds or a date. libcurl reads it too, but its newer versions cut the wait to six hours.
static std::chrono::seconds retry_after_in(const std::string& headers) {
  HttpResponse response;
  response.headers = headers;
  const std::string value = response.header("retry-after");
  char* end = nullptr;
  long long seconds = std::strtoll(value.c_str(), &end, 10);
  if (*end != '\0') {
    const std::time_t date = curl_getdate(value.c_str(), nullptr);
    if (date >= 0) seconds = date - std::time(nullptr);
  }
  return std::chrono::seconds{std::clamp(seconds, 0LL, 1'000'000LL)};
}

// `problem` is null if the response is complete.
void Http::finish(HttpCall& call, const char* problem) {
  if (call.easy_ == nullptr) return;
  long status = 0;
  curl_easy_getinfo(call.easy_, CURLINFO_RESPONSE_CODE, &status);
  {
    const std::lock_guard lock(call.mutex_);
    call.news_.is_over = true;
    call.news_.status = int(status);
    call.news_.retry_after = retry_after_in(call.answer_headers_);
    if (problem != nullptr) call.news_.problem = problem;
    call.wake();
  }
  curl_multi_remove_handle(multi_, call.easy_);
  curl_easy_cleanup(std::exchange(call.easy_, nullptr));
  curl_slist_free_all(static_cast<curl_slist*>(std::exchange(call.headers_, nullptr)));
}

void Http::run() {
  std::vector<std::shared_ptr<HttpCall>> calls, dropped;
  for (;;) {
    std::vector<std::shared_ptr<HttpCall>> new_calls;
    {
      const std::lock_guard lock(mutex_);
      if (ends_) break;
      new_calls.swap(new_);
      dropped.insert(dropped.end(), dropped_.begin(), dropped_.end());
      dropped_.clear();
    }
    for (const std::shared_ptr<HttpCall>& call : new_calls) {
      start(call);
      calls.push_back(call);
    }
    std::erase_if(dropped, [this, &calls](const std::shared_ptr<HttpCall>& call) {
      if (call->easy_ != nullptr && now_ns() < call->drop_at_ns_) return false;
      finish(*call, "it was cancelled");
      std::erase(calls, call);
      return true;
    });
    int running = 0, queued_messages = 0;
    curl_multi_perform(multi_, &running);
    while (const CURLMsg* message = curl_multi_info_read(multi_, &queued_messages)) {
      if (message->msg != CURLMSG_DONE) continue;
      char* call = nullptr;
      curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &call);
      HttpCall& http_call = *reinterpret_cast<HttpCall*>(call);
      long status = 0;
      curl_easy_getinfo(message->easy_handle, CURLINFO_RESPONSE_CODE, &status);
      const CURLcode code = message->data.result;
      const char* const problem = http_call.is_sent_ && status == 0  // libcurl may only report the aborted resend.
                                      ? "the connection broke, so nobody knows whether the request was carried out"
                                      : curl_easy_strerror(code);
      finish(http_call, code == CURLE_OK ? nullptr : problem);
    }
    curl_multi_poll(multi_, nullptr, 0, 1000, nullptr);
  }
  for (const std::shared_ptr<HttpCall>& call : calls) finish(*call, "the program ends");
}

}  // namespace workloads::agents
