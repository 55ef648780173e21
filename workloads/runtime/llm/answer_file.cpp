#include "workloads/runtime/llm/answer_file.h"

#include "workloads/runtime/agents/core.h"
#include "workloads/runtime/agents/typed.h"

namespace workloads::agents {
namespace {

// The hash is only an index; the full question is compared, too.
std::int64_t question_hash(const std::string& question) { return std::int64_t(typed::hash_of(question)); }

std::span<const std::byte> bytes_of(const std::string& text) { return std::as_bytes(std::span(text)); }

}  // namespace

AnswerFile::AnswerFile(const std::string& path, std::uint64_t max_bytes) : path_(path), most_bytes_(max_bytes) {
  const char* const schema =
      "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;"
      "CREATE TABLE IF NOT EXISTS answers (number INTEGER NOT NULL, question BLOB NOT NULL, text BLOB NOT NULL,"
      " is_cut INTEGER NOT NULL, prompt_tokens INTEGER NOT NULL, answer_tokens INTEGER NOT NULL);"
      "CREATE INDEX IF NOT EXISTS answers_by_number ON answers (number);";
  if (!file_.open(path) || !(file_.run(schema) || file_.fail(path + " cannot keep them")))
    throw std::runtime_error(file_.problem());
  // Older files lack this column. Adding it fails if it already exists, so the query below checks for success.
  file_.run("ALTER TABLE answers ADD COLUMN thoughts BLOB");
  if (!file_.run("SELECT thoughts FROM answers LIMIT 0") && !file_.fail(path + " cannot keep them"))
    throw std::runtime_error(file_.problem());
}

std::optional<Completion> AnswerFile::find(const std::string& question) {
  const std::lock_guard lock(mutex_);
  auto rows = file_.rows(
      "SELECT text, is_cut, prompt_tokens, answer_tokens, thoughts FROM answers WHERE number = ? AND question = ?"
      " AND length(text) > 0"  // Older versions stored a tool call as an empty answer.
      " ORDER BY rowid DESC LIMIT 1",
      question_hash(question), bytes_of(question));
  if (!rows.next()) return std::nullopt;
  Completion answer;
  answer.text = rows.text(0);
  answer.is_cut = rows.number(1) != 0;
  answer.prompt_tokens = std::uint64_t(rows.number(2));
  answer.answer_tokens = std::uint64_t(rows.number(3));
  answer.thoughts = rows.text(4);
  answer.tries = 0;
  return answer;
}

void AnswerFile::keep(const std::string& question, const Completion& answer) {
  const std::lock_guard lock(mutex_);
  if (file_.change("INSERT INTO answers VALUES (?, ?, ?, ?, ?, ?, ?)", question_hash(question), bytes_of(question),
                   bytes_of(answer.text), answer.is_cut, answer.prompt_tokens, answer.answer_tokens,
                   bytes_of(answer.thoughts)))
    return make_room();
  file_.fail("they are not kept in " + path_);
  if (!std::exchange(has_failed_, true)) print_warning(file_.problem());
}

// Evicts the oldest eighth of the answers if the file is too large. Later answers reuse the freed pages.
void AnswerFile::make_room() {
  {
    auto used = file_.rows(
        "SELECT (page_count - freelist_count) * page_size FROM pragma_page_count, pragma_freelist_count,"
        " pragma_page_size");
    if (!used.next() || std::uint64_t(used.number(0)) <= most_bytes_) return;
  }
  file_.change("DELETE FROM answers WHERE rowid <= (SELECT min(rowid) + (max(rowid) - min(rowid)) / 8 FROM answers)");
}

}  // namespace workloads::agents
