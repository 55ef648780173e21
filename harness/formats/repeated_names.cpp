#include "harness/formats/repeated_names.h"

#include <fmt/format.h>

#include "harness/model/notices.h"

namespace harness {

std::string RepeatedNames::next(const std::string& name) {
  const std::size_t number = ++times_[name];
  if (number == 1) return name;
  std::string numbered = fmt::format("{} #{}", name, number);
  findings.push_back(notices::numbered_name(name, numbered));
  return numbered;
}

}  // namespace harness
