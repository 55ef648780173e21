#include "harness/store/exported_code_hashes.h"

#include <nlohmann/json.hpp>

namespace harness {
namespace {

using nlohmann::json;
constexpr const char* key = "code";

}  // namespace

void embed_code_hashes(std::string& details, const std::vector<CodeIdentity>& code) {
  json all = json::parse(details, nullptr, false);
  if (code.empty() || !all.is_object()) return;
  for (const CodeIdentity& identity : code) all[key][identity.lane][identity.benchmark] = identity.hash;
  details = all.dump(-1, ' ', false, json::error_handler_t::replace);
}

std::vector<CodeIdentity> extract_code_hashes(std::string& details) {
  std::vector<CodeIdentity> code;
  if (details.find("\"code\"") == std::string::npos) return code;
  json all = json::parse(details, nullptr, false);
  if (!all.is_object() || !all.contains(key) || !all[key].is_object()) return code;
  for (const auto& [lane, benchmarks] : all[key].items()) {
    if (!benchmarks.is_object()) continue;
    for (const auto& [benchmark, hash] : benchmarks.items()) {
      if (hash.is_string()) code.push_back({lane, benchmark, hash.get<std::string>()});
    }
  }
  all.erase(key);
  details = all.dump();
  return code;
}

}  // namespace harness
