// An append-only file of records. Once append() has returned, the record survives the process being killed. There's no
// fsync, so a power failure may lose the last records, and a partly written record is dropped. Banks and groups use
// this class. Agents save their state with Context::save().
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace workloads::agreement {

class RecordFile {
 public:
  // Opens or creates the file, and passes each record to `restore`. Throws std::system_error if that fails or another
  // process has the file open. If intact records follow a damaged one, throws std::runtime_error and leaves the file as
  // is.
  RecordFile(const std::string& path, const std::function<void(std::string_view)>& restore);
  // This overload also passes each record's offset, for read().
  RecordFile(const std::string& path, const std::function<void(std::string_view, std::uint64_t offset)>& restore);
  // Returns the record's offset. Throws std::system_error if the write fails, for example on a full disk.
  std::uint64_t append(std::string_view record);
  // Reads the record at an offset from append() or `restore`. Throws std::system_error if the file was modified since.
  std::string read(std::uint64_t offset) const;

 private:
  bool try_read(std::uint64_t offset, std::uint64_t end, std::string& record) const;
  bool has_record_behind(std::uint64_t offset, std::uint64_t end) const;
  struct File {  // closes the descriptor even if RecordFile's constructor throws
    explicit File(int opened) : number(opened) {}
    ~File();
    File(const File&) = delete;
    const int number;
  };
  const std::string path_;
  const File file_;
};

}  // namespace workloads::agreement
