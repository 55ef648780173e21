#include "harness/store/shared/address.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <filesystem>
#include <regex>

#include "harness/support/error.h"
#include "harness/support/hash_text.h"
#include "harness/support/lower_case.h"

namespace harness {
namespace {

constexpr std::array<std::string_view, 2> schemes = {"postgresql://", "postgres://"};

std::string_view scheme_of(std::string_view text) {
  const auto* found =
      std::find_if(schemes.begin(), schemes.end(), [&](auto scheme) { return text.starts_with(scheme); });
  return found == schemes.end() ? std::string_view() : *found;
}

// Hides too much rather than too little, so a password is masked even if it has an '@' that wasn't encoded as %40.
std::string masked_address(std::string_view address) {
  std::string out(address);
  const std::size_t scheme_length = scheme_of(address).size(), at = out.rfind('@');
  const std::size_t colon = out.find(':', scheme_length);
  if (at != std::string::npos && colon < at) out.replace(colon + 1, at - colon - 1, "***");
  for (const std::string_view option : {"password=", "sslpassword=", "passfile="}) {
    for (std::size_t from = out.find('?'); from != std::string::npos;) {
      from = out.find(option, from);
      if (from == std::string::npos) break;
      from += option.size();
      out.replace(from, std::min(out.find('&', from), out.size()) - from, "***");
    }
  }
  return out;
}

// Returns the length of the address at the start of `text`. A password may contain quotes and spaces.
std::size_t address_length(std::string_view text) {
  const std::size_t server_end = text.find_first_of("@/\r\n", scheme_of(text).size());
  std::size_t end = server_end != std::string_view::npos && text[server_end] == '@' ? server_end : 0;
  const auto is_inside_word = [&](std::size_t i) {
    return std::isspace(static_cast<unsigned char>(text[i])) == 0 && i + 1 < text.size() &&
           std::string_view(" \t\r\n,.:;)]}").find(text[i + 1]) == std::string_view::npos;
  };
  while ((end = text.find_first_of(" \t\r\n'\"`", end)) != std::string_view::npos && is_inside_word(end)) ++end;
  return std::min(end, text.size());
}

}  // namespace

bool is_shared(std::string_view db) { return !scheme_of(db).empty(); }

std::string masked(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    if (!is_shared(text)) {
      out += text.front();
      text.remove_prefix(1);
      continue;
    }
    const std::size_t end = address_length(text);
    out += masked_address(text.substr(0, end));
    text.remove_prefix(end);
  }
  return out;
}

// The message doesn't quote the text, because a password in a malformed address can't be found and masked.
void reject_mistyped_address(const std::string& db) {
  const std::string start = lower_case(db.substr(0, db.find('/')));
  const bool has_scheme = db.find("://") != std::string::npos;
  const bool looks_like_address =
      has_scheme || (start.size() < db.size() && (start.starts_with("postgres") || start == "pg:"));
  std::error_code ignored_error;
  if (!looks_like_address || is_shared(db) ||
      std::filesystem::exists(std::filesystem::path(db).parent_path(), ignored_error))
    return;
  throw Error(Exit::usage,
              "the database looks like an address, but addresses begin with postgresql://, as in "
              "postgresql://USER@HOST/DATABASE",
              Setting::store);
}

void check_address(const std::string& address) {
  const std::size_t scheme_length = scheme_of(address).size();
  const std::string server = address.substr(scheme_length, address.find_first_of("/?", scheme_length) - scheme_length);
  const std::string rest = address.substr(scheme_length + server.size());
  const std::size_t at = server.find('@');
  const std::string user = at == std::string::npos ? "" : server.substr(0, at);
  const std::string host = at == std::string::npos ? server : server.substr(at + 1);
  const std::size_t bracket = host.find(']');  // ends an IPv6 address such as [::1]
  const std::size_t port = host.find(':', bracket == std::string::npos ? 0 : bracket);
  const auto is_port_character = [](unsigned char c) { return std::isdigit(c) != 0 || c == ','; };
  const bool is_unambiguous = host.find('@') == std::string::npos && std::count(user.begin(), user.end(), ':') <= 1 &&
                              rest.substr(0, rest.find('?')).find('@') == std::string::npos &&
                              (host.find(',') != std::string::npos || port == std::string::npos ||
                               std::all_of(host.begin() + std::ptrdiff_t(port) + 1, host.end(), is_port_character));
  bool is_encoded = true;
  for (std::size_t i = address.find('%'); i != std::string::npos; i = address.find('%', i + 1)) {
    is_encoded = is_encoded && i + 2 < address.size() && std::isxdigit(static_cast<unsigned char>(address[i + 1])) &&
                 std::isxdigit(static_cast<unsigned char>(address[i + 2]));
  }
  if (is_unambiguous && is_encoded) return;
  throw Error(
      Exit::usage,
      "cannot read the address of the database; it has to look like postgresql://USER:PASSWORD@HOST:PORT/DATABASE. "
      "In a password, write % as %25, @ as %40, / as %2F and : as %3A, or keep it in ~/.pgpass",
      Setting::store);
}

std::string address_for_libpq(std::string address, int version, const std::string& authorities) {
  static const std::regex negotiation("([?&])sslnegotiation=[^&]*(&|$)"), system("([?&])sslrootcert=system(&|$)");
  if (version < 170000) address = std::regex_replace(address, negotiation, "$1");
  if (version < 160000 && !authorities.empty())  // trusting every system CA requires checking the host name
    address = std::regex_replace(address, system, "$1sslrootcert=" + authorities + "&sslmode=verify-full$2");
  return address;
}

std::string trusted_authorities() {
  std::error_code ignored_error;
  for (const char* file : {"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
                           "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"}) {
    if (std::filesystem::exists(file, ignored_error)) return file;
  }
  return "";
}

std::string file_name_of(const std::string& address) {
  const std::string shown = masked_address(address);
  std::string name = shown.substr(0, shown.find('?'));
  name = name.substr(name.rfind('/') + 1);
  std::replace_if(
      name.begin(), name.end(), [](unsigned char c) { return std::isalnum(c) == 0 && c != '-' && c != '_'; }, '_');
  return (name.empty() ? "results" : name.substr(0, 40)) + "-" + hash_text(shown).substr(0, 12) + ".db";
}

}  // namespace harness
