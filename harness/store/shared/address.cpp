#include "harness/store/shared/address.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <filesystem>
#include <regex>

#include "harness/store/shared/server.h"
#include "harness/support/error.h"
#include "harness/support/hash_text.h"
#include "harness/support/lower_case.h"
#include "harness/support/secret_patterns.h"

namespace harness {
namespace {

constexpr std::array<std::string_view, 2> schemes = {"postgresql://", "postgres://"};

std::string_view scheme_of(std::string_view text) {
  const auto* found =
      std::find_if(schemes.begin(), schemes.end(), [&](auto scheme) { return text.starts_with(scheme); });
  return found == schemes.end() ? std::string_view() : *found;
}

// Hides too much rather than too little, so a password is masked even if it has an '@' that wasn't encoded as %40. The
// result names the local copy, which may have unsent results, so it has to stay as it is.
std::string masked_uri(std::string_view address) {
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

bool is_uri(std::string_view db) { return !scheme_of(db).empty(); }

// A file's name may have one '=', too, as os=linux.db does.
bool has_keywords(std::string_view db) {
  constexpr std::size_t most_searched = 1000;  // std::regex recurses for each character.
  static const std::regex keywords(
      R"(^\s*((host|hostaddr|port|dbname|user|password|service)\s*=|\w+\s*=.*\s[a-z_]+\s*=))");
  return std::regex_search(std::string(db.substr(0, most_searched)), keywords);
}

// If a password in a URI has an '@' or a '/', libpq takes its end for another part, and quotes that in its errors.
bool has_stray_password(const std::string& uri, const ConnectionOption& option) {
  if (option.keyword == "host") return option.value.find('@', 1) != std::string::npos;  // @name is a socket.
  if (option.keyword == "port") return option.value.find_first_not_of("0123456789,") != std::string::npos;
  return option.keyword == "dbname" && option.value.find('@') != std::string::npos &&
         uri.find("%40") == std::string::npos;
}

// libpq's own message isn't passed on, because it may quote the password.
std::vector<ConnectionOption> checked_options(const std::string& address) {
  const auto options = parse_connection_string(address);
  const auto is_wrong = [&](const ConnectionOption& one) {
    return is_uri(address) && has_stray_password(address, one);
  };
  if (options && std::ranges::none_of(*options, is_wrong)) return *options;
  throw Error(
      Exit::usage,
      is_uri(address)
          ? "cannot read the address of the database; it has to look like postgresql://USER@HOST:PORT/DATABASE, "
            "with options that libpq knows. In a password, write % as %25, @ as %40 and / as %2F, or keep it in "
            "~/.pgpass"
          : "cannot read the address of the database; it has to look like \"host=HOST dbname=DATABASE\", with "
            "keywords that libpq knows, and single quotes around a value with spaces. If it's a file, begin its "
            "name with ./",
      Setting::store);
}

std::string masked_keywords(const std::string& address) {
  std::string shown;
  for (const auto& [keyword, value, is_secret] : checked_options(address)) {
    const bool needs_quotes = value.empty() || value.find(' ') != std::string::npos;
    shown += (shown.empty() ? "" : " ") + keyword + "=" +
             (is_secret      ? "***"
              : needs_quotes ? "'" + value + "'"
                             : value);
  }
  return shown;
}

}  // namespace

bool is_shared(std::string_view db) { return is_uri(db) || has_keywords(db); }

std::string shown_address(const std::string& db) {
  if (is_uri(db)) return masked(masked_uri(db));
  return has_keywords(db) ? masked_keywords(db) : db;
}

// The message doesn't quote the text, because a password in a malformed address can't be found and masked.
void reject_mistyped_address(const std::string& db) {
  const std::string start = lower_case(db.substr(0, db.find('/')));
  const bool has_scheme = db.find("://") != std::string::npos;
  const bool looks_like_uri =
      has_scheme || (start.size() < db.size() && (start.starts_with("postgres") || start == "pg:"));
  std::error_code ignored_error;
  const bool is_mistyped_uri =
      looks_like_uri && !std::filesystem::exists(std::filesystem::path(db).parent_path(), ignored_error);
  // Other drivers write "Host=db;Password=x".
  const bool would_name_secret = !find_secrets(db).empty() && !std::filesystem::exists(db, ignored_error);
  if (is_shared(db) || !(is_mistyped_uri || would_name_secret)) return;
  throw Error(Exit::usage,
              "the database looks like an address, but addresses begin with postgresql://, as in "
              "postgresql://USER@HOST/DATABASE",
              Setting::store);
}

void check_address(const std::string& address) { checked_options(address); }

std::string address_for_libpq(std::string address, int version, const std::string& authorities) {
  static const std::regex negotiation(R"((^|[?&\s])sslnegotiation=[^&\s]*([&\s]|$))"),
      system(R"((^|[?&\s])sslrootcert=system(?=[&\s]|$))");
  const std::string separator = is_uri(address) ? "&" : " ";
  if (version < 170000) address = std::regex_replace(address, negotiation, "$1");
  if (version < 160000 && !authorities.empty())  // trusting every system CA requires checking the host name
    address = std::regex_replace(address, system, "$1sslrootcert=" + authorities + separator + "sslmode=verify-full");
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
  const std::string shown = is_uri(address) ? masked_uri(address) : masked_keywords(address);
  std::string name = is_uri(address) ? shown.substr(0, shown.find('?')) : "";
  name = name.substr(name.rfind('/') + 1);
  std::replace_if(
      name.begin(), name.end(), [](unsigned char c) { return std::isalnum(c) == 0 && c != '-' && c != '_'; }, '_');
  return (name.empty() ? "results" : name.substr(0, 40)) + "-" + hash_text(shown).substr(0, 12) + ".db";
}

}  // namespace harness
