#include "harness/languages/cpp/init/emscripten_options.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <sstream>

#include "harness/support/lower_case.h"
#include "harness/support/whole_file.h"

namespace setup {
namespace {

using harness::whole_file;
using nlohmann::json;
using Options = std::vector<std::string>;

// A preset's own variables win over those that it inherits, and an earlier parent's over a later one's.
json cache_variables_of(const json& preset, const json& presets, std::size_t depth = 0) {
  json variables = preset.value("cacheVariables", json::object());
  json parents = preset.value("inherits", json::array());
  if (parents.is_string()) parents = json::array({parents});
  for (const json& name : parents) {
    const auto parent =
        std::ranges::find_if(presets, [&](const json& one) { return one.value("name", json()) == name; });
    if (parent == presets.end() || depth > presets.size()) continue;
    const json inherited = cache_variables_of(*parent, presets, depth + 1);
    variables.insert(inherited.begin(), inherited.end());
  }
  return variables;
}

std::optional<Options> options_of_preset() {
  const json file = json::parse(whole_file("CMakePresets.json").value_or("{}"), nullptr, false);
  const json presets = file.is_object() ? file.value("configurePresets", json::array()) : json::array();
  for (const json& preset : presets) {
    if (!harness::lower_case(preset.dump()).contains("emscripten")) continue;
    Options options;
    const json variables = cache_variables_of(preset, presets);
    for (const auto& [name, entry] : variables.items()) {
      const json value = entry.is_object() ? entry.value("value", json()) : entry;
      if (value.is_boolean()) options.push_back(fmt::format("-D{}={}", name, value.get<bool>() ? "ON" : "OFF"));
      if (value.is_string()) options.push_back(fmt::format("-D{}={}", name, value.get<std::string>()));
    }
    return options;
  }
  return std::nullopt;
}

// A shell's line continues after a backslash. In a folded text of YAML, the next option simply follows.
bool continues_after(const std::string& text, std::size_t line_end) {
  const std::size_t next_word = text.find_first_not_of(" \t\r\n", line_end);
  return text[line_end - 1] == '\\' || (next_word != std::string::npos && text.compare(next_word, 2, "-D") == 0);
}

// Quoted values are left out, because they may have spaces.
Options options_of_first_call(const std::vector<std::string>& files) {
  for (const std::string& file : files) {
    const std::string text = whole_file(file).value_or("");
    const std::size_t begin = text.find("emcmake cmake");
    if (begin == std::string::npos) continue;
    std::size_t end = text.find('\n', begin);
    while (end != std::string::npos && continues_after(text, end)) end = text.find('\n', end + 1);
    Options options;
    std::istringstream words(text.substr(begin, end - begin));
    for (std::string word; words >> word && word != "&&";) {
      if (word.starts_with("-D") && word.contains('=') && word.find_first_of("\"'`;") == std::string::npos)
        options.push_back(word);
    }
    return options;
  }
  return {};
}

}  // namespace

std::vector<std::string> own_emscripten_options(const std::vector<std::string>& files) {
  Options options = options_of_preset().value_or(options_of_first_call(files));
  std::erase_if(options, [](const std::string& option) {
    return option.contains('$') || option.starts_with("-DCMAKE_BUILD_TYPE") ||
           option.starts_with("-DCMAKE_TOOLCHAIN_FILE");
  });
  return options;
}

}  // namespace setup
