#include "harness/support/archive.h"

#include <archive.h>
#include <archive_entry.h>

#include <memory>

namespace harness {

bool read_archive(std::string_view bytes, std::size_t max_file_bytes,
                  const std::function<void(const std::string&, const std::string&)>& on_file) {
  const std::unique_ptr<archive, int (*)(archive*)> reader(archive_read_new(), archive_read_free);
  archive_read_support_format_tar(reader.get());
  archive_read_support_format_zip_seekable(reader.get());
  if (archive_read_open_memory(reader.get(), bytes.data(), bytes.size()) != ARCHIVE_OK) return false;
  while (true) {
    archive_entry* entry = nullptr;
    const int status = archive_read_next_header(reader.get(), &entry);
    if (status == ARCHIVE_EOF) return true;
    // A path outside of ASCII gives a warning in the C locale.
    if (status < ARCHIVE_WARN || archive_entry_pathname(entry) == nullptr) return false;
    if (archive_entry_filetype(entry) != AE_IFREG) continue;
    const la_int64_t size = archive_entry_size(entry);
    if (std::size_t(size) > max_file_bytes) return false;
    std::string contents(std::size_t(size), '\0');
    if (archive_read_data(reader.get(), contents.data(), contents.size()) != size) return false;
    on_file(archive_entry_pathname(entry), contents);
  }
}

}  // namespace harness
