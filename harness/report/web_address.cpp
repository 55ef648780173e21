#include "harness/report/web_address.h"

#include <algorithm>
#include <cctype>
#include <string_view>

#include "harness/git/git.h"
#include "harness/support/secrets.h"

namespace page {
namespace {

bool has_only_letters_digits_and(std::string_view others, std::string_view text) {
  return std::ranges::all_of(text, [&](unsigned char c) { return std::isalnum(c) != 0 || others.contains(char(c)); });
}

}  // namespace

std::string web_address_of(const std::string& remote_url) {
  std::string_view rest = remote_url;
  const bool is_https = rest.starts_with("https://"), has_scheme = rest.contains("://");
  if (has_scheme && !is_https && !rest.starts_with("ssh://") && !rest.starts_with("git://")) return "";
  if (has_scheme) rest.remove_prefix(rest.find("://") + 3);
  const std::size_t end_of_host = rest.find(has_scheme ? '/' : ':');
  if (end_of_host == std::string_view::npos) return "";
  std::string_view host = rest.substr(0, end_of_host), path = rest.substr(end_of_host + 1);
  host.remove_prefix(host.rfind('@') + 1);
  if (!is_https) host = host.substr(0, host.find(':'));  // The web server has another port.
  if (path.ends_with('/')) path.remove_suffix(1);
  if (path.ends_with(".git")) path.remove_suffix(4);
  const bool is_host = host.contains('.') && !host.starts_with('.') && has_only_letters_digits_and(".-:", host);
  // A password with a slash leaves its @ in the path, and a token may be in a query.
  const bool is_path = !path.empty() && !path.starts_with('/') && has_only_letters_digits_and("/._-~%", path);
  const std::string address = "https://" + std::string(host) + "/" + std::string(path);
  return is_host && is_path && harness::masked(address) == address ? address : "";
}

std::string web_address_of_origin(const std::string& folder) {
  const harness::ShellResult origin =
      harness::git("remote get-url origin", folder, {}, 60, harness::Command::Keep::whole);
  return origin.exit == 0 ? web_address_of(origin.output.substr(0, origin.output.find('\n'))) : "";
}

}  // namespace page
