#include "harness/config/server_settings.h"

#include <string>

#include "harness/config/number_pattern.h"
#include "harness/config/toml_reader.h"
#include "harness/process/starting/typed_command.h"

namespace harness {

ServerSettings read_server_settings(TomlReader& reader) {
  const std::string missing_load_message =
      R"(a server needs a command that sends it requests, such as load = "hey -n 200 http://127.0.0.1:{port}/", or )"
      "a table with a name for each of several";
  ServerSettings settings;
  const auto arguments_of = [&](const std::string& line) {
    if (settings.command_warning.empty()) settings.command_warning = shell_syntax_warning(line);
    return command_arguments(line);
  };
  const auto add_load = [&](const std::string& name, const toml::node& node) {
    settings.loads.push_back({name, arguments_of(node.value_exact<std::string>().value_or(""))});
    if (settings.loads.back().command.empty()) reader.fail(node.source(), missing_load_message);
  };
  if (const toml::node* const load = reader.find("load"); load != nullptr && load->is_table()) {
    for (const auto& [name, command] : *load->as_table()) add_load(std::string(name.str()), command);
  } else if (load != nullptr) {
    add_load("", *load);
  }
  if (settings.loads.empty()) reader.fail_here(missing_load_message);
  settings.ready = arguments_of(reader.text("ready", ""));
  settings.warm_up_s = reader.unit("warm_up", 0, parse_seconds);
  settings.pattern = reader.text("pattern", "");
  if (const std::string problem = pattern_problem(settings.pattern, request_pattern_example); !problem.empty())
    reader.fail(reader.find("pattern")->source(), "pattern " + problem);
  return settings;
}

}  // namespace harness
