// A suite may start a script directly with Node, while developers start it with `npm run`. If a change edits what npm
// would add, such as a flag in package.json, each version has to run with the command of its own npm script.
#pragma once

#include "harness/git/repository.h"
#include "harness/versions/version_pair.h"

namespace harness {

// Replaces the commands of such suites. Throws Error(no_verdict) if a changed script is more than one plain command.
void follow_changed_npm_scripts(VersionPair& sides, Repository&, const Checkout&, const Checkout&);

}  // namespace harness
