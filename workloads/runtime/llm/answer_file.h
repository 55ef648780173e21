// A SQLite cache of language models' answers, keyed by the whole question. Several processes may share the file.
#pragma once

#include <mutex>
#include <optional>
#include <string>

#include "workloads/runtime/llm/language_model.h"
#include "workloads/runtime/state/sqlite_file.h"

namespace workloads::agents {

class AnswerFile {
 public:
  // Throws std::runtime_error if the file can't be used. Above `max_bytes`, the oldest answers are evicted.
  AnswerFile(const std::string& path, std::uint64_t max_bytes);

  // Thread-safe. If the file can't be accessed, find() returns nothing and keep() stores nothing, so the model can
  // still be asked. The failure is reported once on standard error.
  std::optional<Completion> find(const std::string& question);
  void keep(const std::string& question, const Completion& answer);

 private:
  void make_room();

  const std::string path_;
  const std::uint64_t most_bytes_;
  std::mutex mutex_;  // Guards the members below.
  swarm::SqliteFile file_{"answers of language models"};
  bool has_failed_ = false;
};

}  // namespace workloads::agents
