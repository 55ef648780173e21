#include "harness/sides/own_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>

#include "harness/error.h"
#include "harness/suite/opened_files.h"
#include "harness/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr double look_s = 10;  // at a program that is measured as a whole: it loads its files when it starts

// Whose file it is, and where the project has it.
struct Found {
  std::string file;   // as it was opened; of a compiled module of Python its source
  std::string place;  // from the root of the repository
  std::string whose;  // in words
  bool is_installed = false;
};

bool ends_with_one(const std::string& path, std::initializer_list<std::string_view> endings) {
  return std::any_of(endings.begin(), endings.end(), [&](std::string_view ending) { return path.ends_with(ending); });
}

bool is_python(const std::string& path) { return path.ends_with(".py"); }

bool is_code(const std::string& path) {
  return is_python(path) || path.find(".so") != std::string::npos ||
         ends_with_one(path, {".pyc", ".jar", ".class", ".js", ".mjs", ".cjs", ".wasm", ".rb", ".sh"}) ||
         whole_file(path).value_or("").starts_with(
             "\x7f"
             "ELF");
}

std::string below(const std::string& folder, const std::string& path) {
  return path.starts_with(folder + "/") ? path.substr(folder.size() + 1) : "";
}
std::string without_first(const std::string& path) {
  return path.substr(std::min(path.find('/'), path.size() - 1) + 1);
}

// Runs a launch by itself, only to see what it reads.
class Look final : public Tap {
 public:
  Look(double limit_s, std::vector<std::string> folders, bool lists)
      : limit_s_(limit_s), folders_(std::move(folders)), lists_(lists) {}
  Command instead_of(const Command& launch) override {
    Command command = launch;
    // One that speaks the protocol has its code before it lists, and may count its launches.
    if (lists_) command.arguments.emplace_back("--benchmark_list_tests=true");
    files = files_opened_by(command, limit_s_, folders_);
    Command nothing;
    nothing.arguments = {"true"};
    return nothing;
  }
  void started() override {}

  std::vector<std::string> files;

 private:
  const double limit_s_;
  const std::vector<std::string> folders_;
  const bool lists_;
};

class OwnFiles {
 public:
  OwnFiles(Version& version, Repository& repository, const Checkout& checkout, Launcher& launcher)
      : repository_(repository), checkout_(checkout), launcher_(launcher) {
    const std::string copies = fs::path(repository.build_folder("")).parent_path();
    const std::string inside = below(copies, version.suites[0].folder);
    copies_ = copies;
    own_ = copies + "/" + inside.substr(0, inside.find('/'));
  }

  // Which installed files a suite of npm read instead of the version's own; "" for none.
  std::string installed_self;

  void look_at(SuiteSpec& suite) {
    const std::vector<Found> foreign = foreign_files(suite);
    if (foreign.empty()) return;
    std::set<std::string> entries;
    for (const Found& found : foreign) {
      if (is_python(found.place) && fs::exists(own_ + "/" + found.place)) entries.insert(entry_of(found.place));
    }
    if (entries.empty()) refuse(suite, foreign[0]);
    std::string path = "PYTHONPATH=";
    for (const std::string& entry : entries) path += (path.ends_with('=') ? "" : ":") + entry;
    if (const char* given = std::getenv("PYTHONPATH"); given != nullptr && *given != 0)
      path += std::string(":") + given;
    suite.command.insert(suite.command.begin(), {"env", path});
    if (const std::vector<Found> left = foreign_files(suite); !left.empty()) refuse(suite, left[0]);
  }

 private:
  // By one short launch: an executable may load more than it needs to list its benchmarks.
  std::vector<std::string> opened_by(const SuiteSpec& suite) {
    try {
      Arm arm{suite, launcher_.list(suite, {}), {}};
      arm.suite.layouts.clear();  // they all load the same, and none is linked yet
      Task task;
      task.base = task.head = arm.listing.benchmarks.at(0);
      task.base_arm = &arm;
      task.min_time_s = 0.001;
      const bool is_whole = suite.kind == SuiteKind::command || arm.listing.measures_all;
      const double limit_s = is_whole ? std::min(look_s, suite.limit_s) : suite.limit_s;
      Look look(limit_s, {repository_.root(), fs::path(copies_).parent_path()}, arm.listing.declared);
      Random random;
      launcher_.watched(task, 0, random, {&look, nullptr});
      return look.files;
    } catch (const Error& error) {
      if (error.is_interrupt()) throw;
      return {};  // whoever needs the list is told why there is none, and a launcher without processes reads nothing
    }
  }

  std::vector<Found> foreign_files(const SuiteSpec& suite) {
    std::vector<Found> foreign;
    for (const std::string& file : opened_by(suite)) {
      const std::optional<Found> found = find(source_of(file));
      if (found && !is_of_this_version(*found)) foreign.push_back(*found);
      if (!found && installed_self.empty() && is_installed_self(file)) installed_self = below(own_, file);
    }
    return foreign;
  }

  // Nothing for what is of this version, or of no version.
  std::optional<Found> find(const std::string& file) {
    if (!below(own_, file).empty()) return std::nullopt;
    if (const std::string package = path_in_packages(file); !package.empty()) {
      const std::string place = project_place_of(package);
      if (place.empty()) return std::nullopt;
      return Found{file, place, "an installed copy (" + file + ")", true};
    }
    if (const std::string place = below(copies_, file); !place.empty())
      return Found{file, without_first(place), "the build of another version"};
    const std::string cache = fs::path(copies_).parent_path();
    if (const std::string place = below(cache + "/source", file); !place.empty())
      return Found{file, without_first(place), "the folder where commits are built, which holds the last one"};
    if (!below(cache, file).empty()) return std::nullopt;
    const std::string place = below(repository_.root(), file);
    // Tools look for their settings in the folders above the one where they are started.
    if (place.empty() || (!below(repository_.root(), cache).empty() && !is_code(file))) return std::nullopt;
    return Found{file, place, "your checkout"};
  }

  // Whether it's this very package, as npm installed another version of it. A benchmark may do that to compare both.
  bool is_installed_self(const std::string& file) {
    if (!npm_name_) {
      const auto package =
          nlohmann::json::parse(repository_.file_of(checkout_, "package.json").value_or(""), nullptr, false);
      const bool is_named = package.is_object() && package.contains("name") && package["name"].is_string();
      npm_name_ = is_named ? package["name"].get<std::string>() : "";
    }
    const std::string folder = "/node_modules/" + *npm_name_ + "/";
    const std::size_t at = npm_name_->empty() ? std::string::npos : file.find(folder);
    if (at == std::string::npos) return false;
    const std::string inside = repository_.inside().empty() ? "" : repository_.inside() + "/";
    return repository_.has_content(checkout_, inside + file.substr(at + folder.size()), file) == false;
  }

  // Where the project has the file of a package, in one of the usual layouts.
  std::string project_place_of(const std::string& package) {
    if (!files_) files_ = repository_.files_of(checkout_);
    for (const char* folder : {"", "src/", "lib/", "python/"}) {
      const std::string place = folder + package;
      if (files_->contains(place) || fs::is_regular_file(own_ + "/" + place)) return place;
    }
    return "";
  }

  bool is_of_this_version(const Found& found) {
    const std::string own = own_ + "/" + found.place;
    if (fs::is_regular_file(own)) return whole_file(own) == whole_file(found.file);
    return repository_.has_content(checkout_, found.place, found.file).value_or(!is_code(found.file));
  }

  // The folder from which Python imports the file.
  std::string entry_of(const std::string& place) const {
    fs::path folder = (fs::path(own_) / place).parent_path();
    while (fs::exists(folder / "__init__.py")) folder = folder.parent_path();
    return folder;
  }

  [[noreturn]] void refuse(const SuiteSpec& suite, const Found& found) const {
    const fs::path place = found.place;
    const std::string pattern = (place.has_parent_path() ? place.parent_path() / "*" : place).string();
    std::string advice = fmt::format("add \"{}\" to [build] artefacts, so that each version has its own copy", pattern);
    if (fs::exists(own_ + "/" + found.place)) {
      advice = "each version has its own copy of it, so open that one, by a path relative to bench.toml";
    } else if (is_python(found.place)) {
      advice += found.is_installed ? "; or let the build install the package into a folder of its own"
                                   : "; a package of pip install -e is then found there";
    } else if (is_code(found.file)) {
      advice += ", or link it statically; of a script of libtool, start the program in .libs";
    } else {
      advice += ", and open it by a path relative to bench.toml";
    }
    throw Error(Exit::usage, fmt::format("suite {}: version {} would run with code or data of another version: it read "
                                         "{} from {}; {}",
                                         suite.name, checkout_.label, found.place, found.whose, advice));
  }

  Repository& repository_;
  const Checkout& checkout_;
  Launcher& launcher_;
  std::string copies_, own_;                    // folders: of all builds that are kept, and of this one
  std::optional<std::set<std::string>> files_;  // of the commit
  std::optional<std::string> npm_name_;         // that its package.json gives it, or ""
};

}  // namespace

std::string keep_to_own_files(Version& version, Repository& repository, const Checkout& checkout, Launcher& launcher) {
  if (version.suites.empty()) return "";
  OwnFiles own(version, repository, checkout, launcher);
  for (SuiteSpec& suite : version.suites) own.look_at(suite);
  return own.installed_self;
}

}  // namespace harness
