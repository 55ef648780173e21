#include "harness/store/exported_code_hashes.h"

#include <nlohmann/json.hpp>

namespace harness {
namespace {

using nlohmann::json;
constexpr const char* code_hashes_key = "code";

}  // namespace

void embed_code_hashes(std::string& details, const std::vector<CodeIdentity>& code) {
  json parsed = json::parse(details, nullptr, false);
  if (code.empty() || !parsed.is_object()) return;
  for (const CodeIdentity& identity : code) parsed[code_hashes_key][identity.lane][identity.benchmark] = identity.hash;
  details = parsed.dump(-1, ' ', false, json::error_handler_t::replace);
}

std::vector<CodeIdentity> extract_code_hashes(std::string& details) {
  std::vector<CodeIdentity> code;
  if (details.find("\"code\"") == std::string::npos) return code;
  json parsed = json::parse(details, nullptr, false);
  if (!parsed.is_object() || !parsed.contains(code_hashes_key) || !parsed[code_hashes_key].is_object()) return code;
  for (const auto& [lane, benchmarks] : parsed[code_hashes_key].items()) {
    if (!benchmarks.is_object()) continue;
    for (const auto& [benchmark, hash] : benchmarks.items()) {
      if (hash.is_string()) code.push_back({lane, benchmark, hash.get<std::string>()});
    }
  }
  parsed.erase(code_hashes_key);
  details = parsed.dump();
  return code;
}

}  // namespace harness
