#include "harness/formats/xml.h"

#include <fmt/format.h>

#include <algorithm>
#include <pugixml.hpp>

#include "harness/formats/format.h"
#include "harness/support/trimmed.h"

namespace harness {
namespace {

constexpr int max_xml_depth = 100;  // no tool nests deeper, and more could overflow the stack

XmlElement element_of(const pugi::xml_node& node, int depth) {
  if (depth > max_xml_depth) throw BadFormat(fmt::format("the XML is nested more than {} levels deep", max_xml_depth));
  XmlElement element{.name = node.name(), .text = trimmed(node.child_value(), " \t\r\n")};
  for (const pugi::xml_attribute& attribute : node.attributes())
    element.attributes[attribute.name()] = attribute.value();
  for (const pugi::xml_node& child : node.children()) {
    if (child.type() == pugi::node_element) element.children.push_back(element_of(child, depth + 1));
  }
  return element;
}

}  // namespace

std::string XmlElement::attribute(const std::string& wanted_name) const {
  const auto found = attributes.find(wanted_name);
  return found == attributes.end() ? "" : found->second;
}

const XmlElement* XmlElement::child(const std::string& wanted_name) const {
  const auto found = std::find_if(children.begin(), children.end(),
                                  [&](const XmlElement& element) { return element.name == wanted_name; });
  return found == children.end() ? nullptr : &*found;
}

XmlElement parse_xml(const std::string& text) {
  pugi::xml_document document;
  const pugi::xml_parse_result result = document.load_buffer(text.data(), text.size());
  if (!result) {
    const auto end = text.begin() + std::ptrdiff_t(std::min(std::size_t(result.offset), text.size()));
    throw BadFormat(fmt::format("line {}: {}", 1 + std::count(text.begin(), end, '\n'), result.description()));
  }
  return element_of(document.document_element(), 0);
}

}  // namespace harness
