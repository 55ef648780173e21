// Wraps pugixml to parse the XML of other tools into a plain tree.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace harness {

struct XmlElement {
  std::string name;
  std::string text = {};  // trimmed
  std::map<std::string, std::string> attributes = {};
  std::vector<XmlElement> children = {};

  // Returns "" if the attribute is missing.
  std::string attribute(const std::string& wanted_name) const;
  // Returns the first child with that name, or nullptr.
  const XmlElement* child(const std::string& wanted_name) const;
};

// Returns the root. Throws BadFormat with the line and the reason.
XmlElement parse_xml(const std::string& text);

}  // namespace harness
