// Lets a language take part in the builds of projects that have one of its suites (Language::build_extension).
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/binary/code_record.h"

namespace harness {

class BuildExtension {
 public:
  using Variables = std::map<std::string, std::string>;
  using CodeReader = std::function<CodeRecord(const std::string& executable)>;

  virtual ~BuildExtension() = default;
  virtual void add_variables(const std::string& folder, Variables& variables) const = 0;
  // Returns the code that those variables add to programs. It's part of a build's key.
  virtual std::string added_code() const = 0;
  // Returns whether the compiler's cache can miss a change to a C header.
  virtual bool overlooks_c_headers() const = 0;
  // Asks the compiler for the code of a finished build. Returns an empty function if that's unavailable.
  virtual CodeReader code_reader(const std::string& root, const std::string& folder,
                                 const std::vector<std::string>& commands, const Variables& variables) const = 0;
};

}  // namespace harness
