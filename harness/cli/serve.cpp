// serve: serves an up-to-date report to browsers on this machine. A reverse proxy can make it available to other
// machines (docs/team.md).
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <chrono>
#include <filesystem>
#include <map>
#include <memory>
#include <system_error>
#include <tuple>

#include "harness/cli/shared_store.h"
#include "harness/cli/verb.h"
#include "harness/config/config.h"
#include "harness/report/facts.h"
#include "harness/report/html.h"
#include "harness/report/live/local_server.h"
#include "harness/store/shared/address.h"
#include "harness/store/store.h"

namespace cli::serve_verb {
namespace {

using namespace harness;
namespace fs = std::filesystem;
using Clock = std::chrono::steady_clock;

constexpr int default_port = 7401;
constexpr std::chrono::seconds min_refresh_interval{5};  // limits the queries to a database server
constexpr std::size_t max_cached_pages = 20;

struct Options {
  Common common;
  int port = default_port;
};

// Renders pages on demand, and caches them until the database changes.
class PageCache {
 public:
  explicit PageCache(const Options& options)
      : options_(options),
        name_(store_name(options.common)),
        db_(fs::absolute(path_to_show(options.common)).string()),
        journal_(shared_journal(options.common)) {
    open_sqlite(db_, Access::read);  // rejects a foreign database early, and migrates an old one
  }

  // `address` is a session, "" for the newest one, or a pair of commits such as "v1..v2". Errors may be transient, so
  // they aren't cached.
  live::Resource page(const std::string& address) {
    try {
      refresh();
      if (const auto cached = pages_.find(address); cached != pages_.end()) return cached->second;
      if (pages_.size() >= max_cached_pages) pages_.clear();
      return pages_.insert_or_assign(address, render(address)).first->second;
    } catch (const Error& error) {
      if (error.is_interrupt()) throw;
      return {"text/plain", std::string(error.what()) + "\n", 500};
    }
  }

 private:
  void refresh() {
    if (is_shared(name_) && Clock::now() - last_refresh_ > min_refresh_interval) {
      refresh_copy(name_);
      last_refresh_ = Clock::now();
    }
    std::error_code ignored;  // render() reports a missing file
    const auto file_stamps = std::tuple(fs::last_write_time(db_, ignored), fs::file_size(db_, ignored),
                                        fs::last_write_time(journal_, ignored));
    if (file_stamps != file_stamps_) pages_.clear();
    file_stamps_ = file_stamps;
  }

  live::Resource render(const std::string& address) const {
    const auto store = open_sqlite(db_, Access::read);
    page::ReportOptions report_options{
        .repository = options_.common.repository, .project = find_project("."), .journal = journal_, .is_served = true};
    const std::size_t range_separator = address.find("..");
    if (range_separator == std::string::npos) {
      report_options.session = address;
      if (!address.empty() && !page::session_by_name(store->sessions(), address))
        return {"text/plain", fmt::format("no session is called {}\n", address), 404};
      return {"text/html", page::as_html(page::facts(*store, report_options))};
    }
    const std::string before = address.substr(0, range_separator), after = address.substr(range_separator + 2);
    if (const auto facts = page::facts_of_two(*store, before, after, report_options))
      return {"text/html", page::as_html(*facts)};
    return {"text/plain", fmt::format("{} and {} were not measured on one machine\n", before, after), 404};
  }

  const Options& options_;
  const std::string name_, db_, journal_;
  std::map<std::string, live::Resource> pages_;
  Clock::time_point last_refresh_ = Clock::now();
  std::tuple<fs::file_time_type, std::uintmax_t, fs::file_time_type> file_stamps_;
};

Exit serve(const Options& options) {
  add_team_history(options.common);
  PageCache pages(options);
  live::LocalServer server(std::uint16_t(options.port));
  fmt::print("http://127.0.0.1:{}/ shows the newest results; Ctrl-C ends it\n", server.port());
  std::fflush(stdout);
  server.serve([&](const std::string& path) -> live::Resource {
    if (path == "/") return pages.page("");
    for (const std::string_view prefix : {"/session/", "/compare/"}) {
      if (!path.starts_with(prefix)) continue;
      const std::string address = path.substr(prefix.size());
      const auto is_name_character = [](unsigned char c) {
        return std::isalnum(c) != 0 || c == '-' || c == '.' || c == '_';
      };
      const bool is_valid_name =
          !address.empty() && address[0] != '-' && std::all_of(address.begin(), address.end(), is_name_character);
      const bool is_range = address.find("..") != std::string::npos;
      if (is_valid_name && is_range == (prefix == "/compare/")) return pages.page(address);
    }
    return {};
  });
  return Exit::ok;
}

VERB("serve", "Show the report of the newest results to browsers", [](App app) {
  auto options = std::make_shared<Options>();
  app.add_option("--port", options->port,
                 fmt::format("port of the page (default: {}; 0: any that is free)", default_port))
      .within(0, 65535);
  options->common.add_repository(app);
  options->common.add_store(app);
  return [options] {
    page::force_utf8_locale();
    return serve(*options);
  };
});

}  // namespace
}  // namespace cli::serve_verb
