#include "workloads/runtime/llm/mcp_headers.h"

#include <algorithm>
#include <cctype>
#include <set>
#include <stdexcept>
#include <string_view>

#include "workloads/runtime/llm/base64.h"
#include "workloads/runtime/llm/lenient_json.h"

namespace workloads::agents {
namespace {

using nlohmann::json;

void add_argument_headers(const json& schema, const json& value, std::set<std::string>& names,
                          std::vector<std::string>& headers) {
  if (schema.contains("x-mcp-header")) {
    const std::string name = text_at(schema, "x-mcp-header");
    const auto is_token_character = [](unsigned char c) {
      return std::isalnum(c) != 0 || std::string_view("!#$%&'*+-.^_`|~").find(char(c)) != std::string_view::npos;
    };
    std::string lower = name;
    for (char& c : lower) c = char(std::tolower(static_cast<unsigned char>(c)));
    const std::string type = text_at(schema, "type");
    if (name.empty() || !std::all_of(name.begin(), name.end(), is_token_character) || !names.insert(lower).second ||
        type == "number" || type == "object" || type == "array")
      throw std::invalid_argument("its x-mcp-header " + schema["x-mcp-header"].dump() + " is invalid");
    if (!value.is_null())
      headers.push_back(mcp_header("Mcp-Param-" + name, value.is_string() ? value.get<std::string>() : value.dump()));
  }
  for (const auto& property : member_at(schema, "properties").items())
    add_argument_headers(property.value(), member_at(value, property.key().c_str()), names, headers);
}

}  // namespace

std::string mcp_header(const std::string& name, const std::string& value) {
  // libcurl omits a header whose value is empty, so an empty value is encoded, too.
  const bool is_plain = !value.empty() && value.front() != ' ' && value.back() != ' ' &&
                        !(value.starts_with("=?base64?") && value.ends_with("?=")) &&
                        std::all_of(value.begin(), value.end(), [](char c) { return c >= ' ' && c <= '~'; });
  return name + ": " + (is_plain ? value : "=?base64?" + to_base64(value) + "?=");
}

std::vector<std::string> mcp_argument_headers(const json& schema, const json& arguments) {
  std::set<std::string> names;
  std::vector<std::string> headers;
  add_argument_headers(schema, arguments, names, headers);
  return headers;
}

}  // namespace workloads::agents
