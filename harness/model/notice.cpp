#include "harness/model/notice.h"

#include <nlohmann/json.hpp>

namespace harness {

std::string facts_json(std::initializer_list<std::pair<std::string_view, NoticeValue>> values) {
  nlohmann::json out = nlohmann::json::object();
  for (const auto& [name, value] : values)
    std::visit([&, &key = name](const auto& v) { out[std::string(key)] = v; }, value);
  return out.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace harness
