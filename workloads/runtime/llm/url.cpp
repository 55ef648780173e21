#include "workloads/runtime/llm/url.h"

#include <curl/curl.h>
#include <strings.h>

#include <memory>
#include <stdexcept>

namespace workloads::agents {
namespace {

using CurlText = std::unique_ptr<char, decltype(&curl_free)>;

}  // namespace

class Url::Handle {
 public:
  // A second URL is resolved against the first. Returns false if libcurl rejects the value.
  bool set(CURLUPart part, const std::string& value) {
    return curl_url_set(url_.get(), part, value.c_str(), 0) == CURLUE_OK;
  }
  // Returns "" if the part is missing.
  std::string get(CURLUPart part) const {
    char* value = nullptr;
    curl_url_get(url_.get(), part, &value, 0);
    const CurlText owned(value, curl_free);
    return value == nullptr ? "" : value;
  }
  bool is_http() const { return get(CURLUPART_SCHEME) == "http" || get(CURLUPART_SCHEME) == "https"; }

 private:
  std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> url_{curl_url(), curl_url_cleanup};
};

Url::Url(const Handle& handle)
    : text_(handle.get(CURLUPART_URL)),
      scheme_(handle.get(CURLUPART_SCHEME)),
      user_(handle.get(CURLUPART_USER)),
      password_(handle.get(CURLUPART_PASSWORD)),
      host_(handle.get(CURLUPART_HOST)),
      port_(handle.get(CURLUPART_PORT)),
      path_(handle.get(CURLUPART_PATH)),
      query_(handle.get(CURLUPART_QUERY)),
      fragment_(handle.get(CURLUPART_FRAGMENT)) {}

Url::Url(const std::string& text, const std::string& what) {
  std::optional<Url> url = parse(text);
  if (!url)
    throw std::invalid_argument(what +
                                " isn't valid; an address begins with http:// or https://, and has no spaces; "
                                "percent-encode the @ / ? # of a password");
  *this = std::move(*url);
}

std::optional<Url> Url::parse(const std::string& text) {
  Handle handle;
  if (!handle.set(CURLUPART_URL, text) || !handle.is_http()) return std::nullopt;
  return Url(handle);
}

std::string Url::shown() const {
  // In https://ann:12/34@host, the parser takes the password for a port and a path.
  const std::string rest = path_ + "?" + query_ + "#" + fragment_;
  for (std::size_t at = rest.find('@', 1); at != std::string::npos; at = rest.find('@', at + 1)) {
    if (rest[at - 1] != '/') return scheme_ + "://***";
  }
  return scheme_ + "://" + host_ + (port_.empty() ? "" : ":" + port_) + path_;
}

bool Url::is_loopback() const { return host_ == "127.0.0.1" || host_ == "localhost" || host_ == "[::1]"; }

bool Url::has_same_origin(const Url& other) const {
  const std::string default_port = scheme_ == "https" ? "443" : "80";
  const auto port_of = [&default_port](const Url& url) { return url.port_.empty() ? default_port : url.port_; };
  return scheme_ == other.scheme_ && strcasecmp(host_.c_str(), other.host_.c_str()) == 0 &&
         port_of(*this) == port_of(other);
}

Url Url::with_path_suffix(const std::string& suffix) const {
  Handle handle;
  handle.set(CURLUPART_URL, text_);
  const std::string path = path_.substr(0, path_.find_last_not_of('/') + 1) + suffix;
  handle.set(CURLUPART_PATH, path.empty() ? "/" : path);
  return Url(handle);
}

std::optional<Url> Url::redirected_to(const std::string& location) const {
  Handle handle;
  handle.set(CURLUPART_URL, text_);
  if (location.empty() || !handle.set(CURLUPART_URL, location) || !handle.is_http()) return std::nullopt;
  if (has_credentials() && has_same_origin(Url(handle))) {
    handle.set(CURLUPART_USER, user_);
    handle.set(CURLUPART_PASSWORD, password_);
  }
  return Url(handle);
}

std::string percent_decoded(std::string_view text) {
  if (text.empty()) return "";  // libcurl would take the length 0 for a request to measure the text.
  int size = 0;
  const CurlText decoded(curl_easy_unescape(nullptr, text.data(), int(text.size()), &size), curl_free);
  return {decoded.get(), std::size_t(size)};
}

}  // namespace workloads::agents
