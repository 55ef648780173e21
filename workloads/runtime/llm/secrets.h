// Masks a client's secrets in text from its server, which may quote them in an error. js/secrets.mjs does the same.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "workloads/runtime/llm/url.h"

namespace workloads::agents {

class SecretMask {
 public:
  // Adds the address's password and the values in its query.
  void add(const Url& url);
  // Adds the values of headers ("Name: value") or of variables ("NAME=value").
  void add(const std::vector<std::string>& settings);

  // Replaces each secret with ***. Call it before you cut a text, which could leave half of one.
  std::string operator()(std::string text) const;

 private:
  void add_setting(std::string_view setting);
  void add_secret(std::string secret, std::size_t min_length);

  std::vector<std::string> secrets_;  // The longest comes first, because one may contain another.
};

}  // namespace workloads::agents
