// Determines how a CI job gets swarmperf: from a released archive, or by building the sources.
#pragma once

#include <string>

namespace setup {

struct Release {
  std::string archive;  // its URL, or "" if unknown
  std::string sha256;   // "" if the archive could not be read
};

struct Sources {
  std::string address;  // the URL of a git repository, or "" if unknown
  std::string commit;
};

// Returns the address at which this program's releases are published, or "" if this isn't an official build.
std::string built_in_releases();

// Returns the URL of this version's archive. `address` is a folder (which may contain {version}), a
// GitHub project, or the archive itself. Throws Error(usage) for an invalid address.
std::string archive_at(const std::string& address);

// Downloads the archive and returns its checksum, or "" if that fails.
std::string sha256_of(const std::string& archive);

// The repository and commit that this program was built from, if others can reach that repository
// (cmake/built_from.cmake).
extern const Sources built_from;

// Parses the argument of `init --sources`: ADDRESS or ADDRESS#COMMIT. The default commit is the one that this program
// was built from. Throws Error(usage) if the address is invalid or has a password, or if the commit is unknown.
Sources sources_at(const std::string& text);

}  // namespace setup
