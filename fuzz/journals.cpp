// Fuzzes the journals of a bank and of a council member. Both must read valid records, and reject or skip the rest.
// After they append records, reopening the journal must restore the same state.
#include <sys/mman.h>
#include <unistd.h>
#include <xxhash.h>

#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <optional>
#include <stdexcept>
#include <string>
#include <system_error>

#include "workloads/runtime/agreement/council.h"
#include "workloads/runtime/economy/bank.h"

namespace {

using namespace workloads;
using agreement::Council, agreement::RecordFile, economy::Bank;

const daa::crypto::KeyPair keys = daa::crypto::keys_from({1});  // these keys signed the seed corpus

// A file in memory that can be opened by its path.
class Journal {
 public:
  explicit Journal(std::string_view bytes) : file_(memfd_create("journal", 0)) {
    if (file_ < 0 || write(file_, bytes.data(), bytes.size()) != ssize_t(bytes.size())) std::abort();
  }
  ~Journal() { close(file_); }
  Journal(const Journal&) = delete;
  std::string path() const { return "/proc/self/fd/" + std::to_string(file_); }

 private:
  const int file_;
};

// Fixes the lengths and checksums, so that any input forms valid records, and the fuzzer reaches more of the record
// parsers.
std::string as_records(std::string bytes) {
  for (std::size_t at = 0; bytes.size() - at >= 16;) {
    std::uint64_t size;
    std::memcpy(&size, &bytes[at], sizeof size);
    size = std::min(size, std::uint64_t(bytes.size() - at - 16));
    const std::uint64_t checksum = XXH3_64bits(bytes.data() + at + 16, size);
    std::memcpy(&bytes[at], &size, sizeof size);
    std::memcpy(&bytes[at + 8], &checksum, sizeof checksum);
    at += 16 + size;
  }
  return bytes;
}

void open_bank(const std::string& path) {
  std::uint64_t supply = 0;
  try {
    Bank bank("fuzz", path);
    bank.open(keys.open, 1);
    supply = bank.ledger().supply();
  } catch (const std::system_error&) {  // the file is usable, so this is a bug
    throw;
  } catch (const std::runtime_error&) {  // the journal was tampered with
    return;
  }
  if (Bank("fuzz", path).ledger().supply() != supply) std::abort();
}

// Returns the resulting number of decisions, or nothing if the file is damaged.
std::optional<std::size_t> decide(const std::string& path, bool wants_more) {
  Council council({.name = "fuzz", .keys = {keys.open}, .secret = keys.secret});
  std::optional<RecordFile> file;
  try {
    file.emplace(path, [&](std::string_view record) { council.restore(record); });
  } catch (const std::system_error&) {  // the file is usable, so this is a bug
    throw;
  } catch (const std::runtime_error&) {
    return std::nullopt;
  }
  if (wants_more) council.want("value", 1);
  for (const std::string& record : council.take_records()) file->append(record);
  return council.size();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  for (const std::string& text : {bytes, as_records(bytes)}) {
    open_bank(Journal(text).path());
    const Journal member_journal(text);
    if (decide(member_journal.path(), true) != decide(member_journal.path(), false)) std::abort();
  }
  return 0;
}
