#include "harness/formats/adapters/users_options.h"

#include <algorithm>

#include "harness/process/starting/started_program.h"

namespace harness {
namespace {

void remove_arguments(Command& command, std::initializer_list<std::string_view> names, bool have_values) {
  std::vector<std::string>& arguments = command.arguments;
  for (std::size_t i = program_index(arguments) + 1; i < arguments.size();) {
    const std::size_t equals = arguments[i].find('=');
    if (std::ranges::count(names, std::string_view(arguments[i]).substr(0, equals)) == 0) {
      ++i;
      continue;
    }
    const bool value_follows = have_values && equals == std::string::npos && i + 1 < arguments.size();
    const auto first = arguments.begin() + std::ptrdiff_t(i);
    arguments.erase(first, first + (value_follows ? 2 : 1));
  }
}

}  // namespace

void remove_options(Command& command, std::initializer_list<std::string_view> names) {
  remove_arguments(command, names, true);
}

void remove_flags(Command& command, std::initializer_list<std::string_view> names) {
  remove_arguments(command, names, false);
}

}  // namespace harness
