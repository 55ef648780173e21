// The interface of a database. Once add() has returned, nothing is lost. Files that are damaged, locked, of another
// program or of a newer version are refused with Error and exit code 7. There can be one writer at a time, and any
// number of readers. conformance.test.cpp tests this for every backend.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "harness/model/comparison_result.h"
#include "harness/store/history.h"

namespace harness {

class Store {
 public:
  virtual ~Store() = default;

  // Stores `session` as running and returns its id. Running sessions whose process is gone are marked as partial.
  virtual std::int64_t begin(const Session& session) = 0;
  // Adds one launch, or the two of a pair, in one transaction.
  virtual void add(std::int64_t session, std::span<const Launch> launches) = 0;
  virtual void add(std::int64_t session, const Verdict& verdict) = 0;  // replaces that of the same series
  virtual void add(std::int64_t session, const Finding& finding) = 0;
  // The same for many, in one transaction if the store has transactions.
  virtual void add(std::int64_t session, std::span<const Verdict> verdicts) {
    for (const Verdict& verdict : verdicts) add(session, verdict);
  }
  virtual void add(std::int64_t session, std::span<const Finding> findings) {
    for (const Finding& finding : findings) add(session, finding);
  }
  // Sets aside all pairs that the session has of these launches' benchmark, because later ones replace them.
  virtual void replace_pairs(std::int64_t session, std::span<const Launch> launches) = 0;
  // Stores the result of its session in one transaction, instead of an earlier one. The comparison with the release has
  // a session of its own, which has to be saved, too.
  virtual void save(const ComparisonResult& result) = 0;
  virtual void end(std::int64_t session, Word<SessionState> state) = 0;  // done | partial
  // Stores how a comparison without a result ended, instead of an earlier conclusion. reopen() removes it.
  virtual void conclude(std::int64_t session, const Conclusion& conclusion) = 0;
  // Marks a partial session as running in this process and returns it, so that add() can continue it. Throws
  // Error(usage) if there's no such session, or if it's done or still running, and Error(incomparable) if it's from a
  // machine with another fingerprint.
  virtual Session reopen(std::int64_t session, const std::string& fingerprint) = 0;

  // These return everything in the order in which it was added.
  virtual std::vector<Session> sessions() = 0;
  virtual std::vector<Launch> launches(std::int64_t session) = 0;
  virtual std::vector<Verdict> verdicts(std::int64_t session) = 0;
  virtual std::vector<Finding> findings(std::int64_t session) = 0;
  // Returns what save() has stored, with the comparison with the release.
  virtual ComparisonResult load(const Session& session) = 0;

  virtual History& history() = 0;  // valid as long as the store

  // The database's file, or "". It doesn't count as a source file of the project that is measured.
  virtual std::string path() const { return ""; }
};

enum class Access { read, write };

// Opens the SQLite file at `path`. With Access::write, it's created if it doesn't exist. A file with an older schema is
// first copied to `path`.schema-N and then migrated, even with Access::read.
std::unique_ptr<Store> open_sqlite(const std::string& path, Access access);

}  // namespace harness
