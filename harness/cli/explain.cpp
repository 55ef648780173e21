// explain: the long text of a code, offline.
#include <fmt/format.h>

#include <memory>
#include <nlohmann/json.hpp>

#include "harness/cli/codes.h"
#include "harness/cli/verb.h"
#include "harness/config/config.h"
#include "harness/text/json.h"

namespace cli::explain_verb {
namespace {

VERB("explain", "Explain a warning and what to do", [](App app) {
  auto code = std::make_shared<std::string>();
  auto json = std::make_shared<bool>(false);
  app.add_option("code", *code, "the code, such as W201 (default: list all)");
  app.add_flag("--json", *json, "print one JSON object");
  return [code, json] {
    std::map<std::string, Code> wanted;
    std::vector<std::string> names;
    for (const auto& [name, text] : codes()) {
      names.push_back(name);
      if (code->empty() || *code == name) wanted.emplace(name, text);
    }
    if (wanted.empty()) {
      const std::string near = harness::did_you_mean(*code, names);
      throw Error(Exit::usage,
                  fmt::format("'{}' is not a code; {}", *code,
                              near.empty() ? "list them: swarmperf explain" : "did you mean " + near + "?"));
    }
    if (*json) {
      nlohmann::json out = {{"schema", 1}, {"results", nlohmann::json::array()}};
      for (const auto& [name, c] : wanted)
        out["results"].push_back({{"code", name}, {"title", c.title}, {"text", c.text}});
      fmt::print("{}", harness::json_text(out));
      return Exit::ok;
    }
    for (const auto& [name, c] : wanted) {
      fmt::print("{}  {}\n", name, c.title);
      if (!code->empty()) fmt::print("\n{}\n", c.text);
    }
    return Exit::ok;
  };
});

}  // namespace
}  // namespace cli::explain_verb
