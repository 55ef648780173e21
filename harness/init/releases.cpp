#include "harness/init/releases.h"

#include <fmt/format.h>

#include <regex>

#include "harness/process/starting/shell.h"
#include "harness/support/error.h"

namespace setup {
namespace {

using namespace harness;

constexpr double download_limit_s = 120;

void replace_all(std::string& text, const std::string& from, const std::string& to) {
  for (std::size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += to.size())
    text.replace(at, from.size(), to);
}

}  // namespace

std::string built_in_releases() { return SWARMPERF_RELEASES; }

std::string archive_at(const std::string& address) {
  // The address becomes part of a script, so it must have no quotes, spaces or dollar signs.
  static const std::regex safe_address(R"((https?|file)://[A-Za-z0-9._~:/?#@%+=&,{}-]+)");
  static const std::regex github_project(R"((https://github\.com/[^/]+/[^/]+?)(\.git)?(/releases)?/?)");
  if (!std::regex_match(address, safe_address)) {
    throw Error(Exit::usage, fmt::format("releases at '{}': give the address of a folder of releases, such as "
                                         "https://example.org/swarmperf/{{version}}",
                                         address));
  }
  std::string url = address;
  if (std::smatch project; std::regex_match(address, project, github_project))
    url = project[1].str() + "/releases/download/v{version}";
  while (url.ends_with('/')) url.pop_back();
  // The job runs on an x86-64 runner by default, regardless of this machine's processor.
  if (!url.ends_with(".tar.xz")) url += "/swarmperf-{version}-linux-x86_64.tar.xz";
  replace_all(url, "{version}", SWARMPERF_VERSION);
  return url;
}

std::string sha256_of(const std::string& archive) {
  // Return the download's exit status, because an empty file has a checksum, too.
  const std::string quoted_url = harness::quoted(archive);
  const std::string line = fmt::format(
      "f=$(mktemp) && {{ if command -v curl > /dev/null; then curl -fsSL --max-time 100 -o \"$f\" {0}; "
      "else wget -q -T 100 -O \"$f\" {0}; fi; }} && sha256sum < \"$f\"; s=$?; rm -f \"$f\"; exit $s",
      quoted_url);
  const ShellResult result = shell(line, "", {}, download_limit_s);
  return result.exit == 0 ? result.output.substr(0, result.output.find(' ')) : "";
}

Sources sources_at(const std::string& text) {
  // The address and the commit become part of a script that anyone can read, so they must not contain a password.
  static const std::regex safe_address(R"(((?:https?|file)://[A-Za-z0-9._~:/%+-]+)(?:#([0-9a-f]{7,64}))?)");
  std::smatch match;
  if (!std::regex_match(text, match, safe_address)) {
    throw Error(Exit::usage, fmt::format("sources at '{}': give an address that git can clone without a password, such "
                                         "as https://example.org/swarmperf.git",
                                         text));
  }
  const Sources sources = {match[1], match[2].matched ? match[2].str() : built_from.commit};
  if (sources.commit.empty())
    throw Error(Exit::usage, fmt::format("sources at '{}': say which commit of it: {}#COMMIT", text, text));
  return sources;
}

}  // namespace setup
