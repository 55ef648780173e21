#include "harness/git/commits.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <nlohmann/json.hpp>
#include <span>
#include <sstream>

#include "harness/git/git.h"
#include "harness/model/model.h"
#include "harness/support/error.h"

namespace harness {
namespace {

constexpr double limit_s = 60;
constexpr std::size_t at_once = 1000;  // names in one command

}  // namespace

std::vector<std::string> message_lines_starting(const std::string& folder, const std::string& before,
                                                const std::string& after, const std::string& start) {
  const std::string log =
      fmt::format("log --no-show-signature --format=%B --grep={} {}..{} --", quoted(start), before, after);
  std::istringstream messages(git(log, folder, not_fetching, limit_s, Command::Keep::whole).output);
  std::vector<std::string> lines;
  for (std::string line; std::getline(messages, line);) {
    if (line.starts_with(start)) lines.push_back(line);
  }
  return lines;
}

Named named_commit(const std::string& folder, const std::string& name) {
  const ShellResult found = git("show -s --format='%H %ct' " + quoted(name + "^{commit}") + " --", folder, {}, limit_s);
  const std::size_t space = found.output.find(' ');
  if (found.exit != 0 || space == std::string::npos) return {};
  return {found.output.substr(0, space), std::stoll(found.output.substr(space + 1))};
}

std::set<std::string> unreachable(const std::string& folder, const std::set<std::string>& wanted) {
  if (folder.empty() || wanted.empty() || git("rev-parse --git-dir", folder, {}, limit_s).exit != 0) return {};
  std::set<std::string> gone;
  std::vector<std::string> asked;
  for (const std::string& commit : wanted) {
    if (is_hash(commit)) asked.push_back(commit);
    if (!is_hash(commit) && !commit.empty()) gone.insert(commit);
  }
  // Two calls for all: which of them git has at all, and which of those no branch or tag leads to.
  for (std::size_t begin = 0; begin < asked.size(); begin += at_once) {
    const std::span<const std::string> part(asked.data() + begin, std::min(at_once, asked.size() - begin));
    const ShellResult known =
        git(fmt::format("cat-file --batch-check='%(objecttype) %(objectname)' <<'END'\n{}\nEND", fmt::join(part, "\n")),
            folder, not_fetching, limit_s, Command::Keep::whole);
    if (known.exit != 0) return {};
    std::map<std::string, std::string> by_full_name;
    std::istringstream answers(known.output);
    std::string line;
    for (const std::string& commit : part) {
      std::getline(answers, line);
      line.starts_with("commit ") ? void(by_full_name[line.substr(7)] = commit) : void(gone.insert(commit));
    }
    std::string command = "rev-list";
    for (const auto& [full, commit] : by_full_name) command += " " + full;
    const ShellResult lost =
        by_full_name.empty() ? ShellResult{} : git(command + " --not --all", folder, {}, limit_s, Command::Keep::whole);
    std::istringstream names(lost.output);
    while (std::getline(names, line)) {
      if (const auto found = by_full_name.find(line); found != by_full_name.end()) gone.insert(found->second);
    }
  }
  return gone;
}

bool knows_any(const std::string& folder, const std::vector<std::string>& commits) {
  std::vector<std::string> asked;
  std::copy_if(commits.begin(), commits.end(), std::back_inserter(asked), is_hash);
  if (folder.empty() || asked.empty()) return true;
  const ShellResult shallow = git("rev-parse --is-shallow-repository", folder, {}, limit_s);
  if (shallow.exit != 0 || !shallow.output.starts_with("false")) return true;
  const ShellResult known = git(fmt::format("cat-file --batch-check <<'END'\n{}\nEND", fmt::join(asked, "\n")), folder,
                                not_fetching, limit_s, Command::Keep::whole);
  return known.exit != 0 || known.output.find(" commit ") != std::string::npos;
}

bool is_between(const std::string& folder, const std::string& before, const std::string& commit,
                const std::string& after) {
  if (!is_hash(before) || !is_hash(commit) || !is_hash(after)) return false;
  const auto is_part_of = [&](const std::string& other) {
    return git("merge-base --is-ancestor " + commit + " " + other, folder, {}, limit_s).exit;
  };
  return is_part_of(after) == 0 && is_part_of(before) == 1;
}

std::vector<Commit> commits_between(const std::string& folder, const std::string& before, const std::string& after,
                                    std::size_t most) {
  std::vector<Commit> out;
  if (folder.empty() || !is_hash(before) || !is_hash(after) || before == after) return out;
  const ShellResult log =
      git(fmt::format("log --format='%h %s' -n {} {}..{}", most, before, after), folder, {}, limit_s);
  if (log.exit != 0) return out;
  std::istringstream lines(log.output);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t space = std::min(line.find(' '), line.size());
    out.push_back({line.substr(0, space), line.substr(std::min(space + 1, line.size()))});
  }
  return out;
}

nlohmann::json commits_json(const std::string& folder, const std::string& before, const std::string& after) {
  nlohmann::json out = nlohmann::json::array();
  for (const Commit& c : commits_between(folder, before, after, 50))
    out.push_back({{"id", c.id}, {"subject", c.subject}});
  return out;
}

std::vector<LineCommit> first_parents(const std::string& folder, const std::string& before, const std::string& after) {
  const std::string range = before.empty() ? "-1 " + quoted(after) : quoted(before + ".." + after);
  const ShellResult told = git("log --first-parent --reverse --format=%H%x09%P%x09%an%x09%as%x09%s " + range, folder,
                               {}, limit_s, Command::Keep::whole);  // the oldest commits come first
  if (told.exit != 0) {
    throw Error(Exit::usage,
                fmt::format("cannot list the commits up to {}: git: {}", short_commit(after), git_reason(told)));
  }
  std::vector<LineCommit> line;
  std::istringstream rows(told.output);
  for (std::string row; std::getline(rows, row);) {
    std::istringstream fields(row);
    LineCommit c;
    std::string parents;
    for (std::string* field : {&c.id, &parents, &c.author, &c.date}) std::getline(fields, *field, '\t');
    std::getline(fields, c.subject);
    std::istringstream(parents) >> c.parent >> c.merged;
    line.push_back(std::move(c));
  }
  if (line.empty()) {
    throw Error(Exit::usage, fmt::format("there is no commit after {} up to {}; name the older commit first",
                                         short_commit(before), short_commit(after)));
  }
  return line;
}

std::vector<LineCommit> line_between(const std::string& folder, const std::string& before, const std::string& after) {
  std::vector<LineCommit> line = first_parents(folder, before, after);
  if (line.front().parent != before) {
    throw Error(
        Exit::usage,
        fmt::format("{} is not a first-parent ancestor of {}{}", short_commit(before), short_commit(after),
                    line.front().parent.empty() ? ""
                                                : fmt::format("; use {} instead, the last commit that both have",
                                                              short_commit(line.front().parent))));
  }
  return line;
}

}  // namespace harness
