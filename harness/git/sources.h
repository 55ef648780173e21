// What lies in a work tree and is no source of it, though git does not ignore it: the store in use, which grows with
// every session, the reports that were written from it, other work trees of the clone, and folders of builds. Counted
// as changes, they would make every tree another one; copied, a build folder keeps the copy from being built.
#pragma once

#include <string>
#include <vector>

#include "harness/git/git.h"

namespace harness {

// Pathspecs that leave it out of what git does in the root of a work tree, quoted for the shell. `store` is a path;
// `environment` says by which repository and index git goes.
std::string only_sources(const std::string& root, const std::string& store, const Environment& environment = {});

// Fills the index that `environment` names with the sources as they lie in the work tree at `root`. What belongs to
// `store` stays as `commit` has it. The user's own index is only read.
ShellResult add_sources(const std::string& root, const std::string& store, const std::string& commit,
                        const Environment& environment);
// The same, but without the files that the user's index doesn't have.
ShellResult add_tracked_sources(const std::string& root, const std::string& store, const std::string& commit,
                                const Environment& environment);

// Patterns for git's lists of ignored files, quoted for the shell after `option` each, that name the untracked folders
// which hold a build.
std::string builds_in(const std::string& root, const Environment& environment, const std::string& option);

// Whether the work tree around `folder` differs from its commit in what is source of it; where git cannot tell, it
// does. A bench.toml that is not committed yet is none, nor are files for a CI and lists of ignored files: they change
// nothing of what is measured.
bool is_changed(const std::string& folder, const std::string& store);

// Returns the paths that make is_changed() true.
std::vector<std::string> changed_sources(const std::string& folder, const std::string& store);

// Returns those of them that the commit doesn't have.
std::vector<std::string> added_sources(const std::string& folder, const std::string& store);

// The files that git does not know, if the work tree differs from its commit by nothing else: a benchmark may have
// written them.
std::vector<std::string> only_new_files(const std::string& folder, const std::string& store);

// Whether a commit adds a bench.toml and nothing else that is_changed() would count.
bool only_begins_to_measure(const std::string& root, const std::string& commit);

}  // namespace harness
