// An http:// or https:// address, as libcurl parses it, so that our checks see the same host as its requests.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace workloads::agents {

class Url {
 public:
  // Throws std::invalid_argument. Its message begins with `what`, and doesn't quote the text, in which nobody can tell
  // what is secret.
  Url(const std::string& text, const std::string& what);
  // Returns nothing if the text isn't such an address.
  static std::optional<Url> parse(const std::string& text);

  // The whole address, with its secrets. It's only for requests.
  const std::string& text() const { return text_; }
  // Returns the address for messages: it has no user name, password, query or fragment.
  std::string shown() const;
  bool is_loopback() const;
  // Returns whether others could read a request on its way.
  bool is_exposed() const { return scheme_ == "http" && !is_loopback(); }
  bool has_same_origin(const Url& other) const;

  // These are still percent-encoded.
  const std::string& user() const { return user_; }
  const std::string& password() const { return password_; }
  const std::string& query() const { return query_; }
  bool has_credentials() const { return !user_.empty() || !password_.empty(); }

  // Returns this address with the path's final slashes replaced by `suffix`. The query stays.
  Url with_path_suffix(const std::string& suffix) const;
  // Returns where a Location header leads, or nothing if it's invalid. The credentials stay within their origin.
  std::optional<Url> redirected_to(const std::string& location) const;

 private:
  class Handle;
  explicit Url(const Handle& handle);

  std::string text_, scheme_, user_, password_, host_, port_, path_, query_, fragment_;
};

std::string percent_decoded(std::string_view text);

}  // namespace workloads::agents
