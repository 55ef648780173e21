// JUnit's XML, for what shows test results: a suite per lane, a case per verdict. Slower and what did not run fail;
// unsure is skipped, with its reason; a run without verdicts has a case per benchmark.
#include <fmt/format.h>

#include <map>
#include <pugixml.hpp>
#include <set>
#include <sstream>

#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/text/bidi_control.h"
#include "harness/text/rate.h"
#include "harness/text/text.h"
#include "harness/text/utf8.h"

namespace harness::junit_format {
namespace {

struct Case {
  std::string lane, name;
  std::string element;  // "" passed | failure | error | skipped
  std::string kind, message, text;
};

// XML 1.0 has no way to write most control characters; and a name is not to look like another.
std::string writable_in_xml(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const Character c = first_character(text);
    const bool is_control = (c.code < 32 && c.code != '\n' && c.code != '\t') || is_bidi_control(c.code);
    out += is_control || (c.code >= 0xFFFD && c.code <= 0xFFFF) ? "\uFFFD" : text.substr(0, c.bytes);
    text.remove_prefix(c.bytes);
  }
  return out;
}

void add_attribute(pugi::xml_node node, const char* name, std::string_view text) {
  node.append_attribute(name) = writable_in_xml(text).c_str();
}

std::string element_of(const Verdict& v) {
  if (v.verdict == VerdictKind::failed) return "error";
  if (v.verdict == VerdictKind::unsure || v.verdict == VerdictKind::skipped) return "skipped";
  if (v.verdict == VerdictKind::slower) return v.accepted.empty() ? "failure" : "";
  return v.verdict == VerdictKind::missing || v.verdict == VerdictKind::incomparable ? "failure" : "";
}

Case case_of(const Verdict& v) {
  Case c;
  c.lane = v.series.lane;
  c.name = v.series.benchmark + (v.series.impl == own_impl ? "" : " " + v.series.impl);
  if (!v.series.primary) c.name += " [" + v.series.metric + "]";  // what shows results joins cases of one name
  c.element = element_of(v);
  c.kind = shown_as(v);
  if (v.change) c.message = fmt::format("{} {} {}", c.kind, change_text(*v.change, v), interval_text(v));
  if (c.message.empty()) c.message = c.kind;
  // GitLab shows only the text, and Jenkins takes no attribute for a place: all that there is to say stands in it.
  c.text = c.message;
  const char* between = c.element == "skipped" ? ": " : "\n";  // which has an attribute only
  for (const std::string& part : {v.note.text(), v.source}) c.text += (part.empty() ? "" : between) + part;
  return c;
}

void add_launches(const Record& record, std::vector<Case>& cases) {
  std::set<std::pair<std::string, std::string>> seen;
  for (const Launch& launch : record.launches) {
    if (set_aside(launch)) continue;
    for (const std::string& name : launch.benchmarks) {
      if (launch.failure.empty() && !seen.insert({launch.lane, name}).second) continue;
      Case c;
      c.lane = launch.lane, c.name = name;
      if (!launch.failure.empty()) c.element = "error", c.kind = "failed", c.message = c.text = launch.failure;
      cases.push_back(std::move(c));
    }
  }
}

void add_case(pugi::xml_node suite, const Case& c) {
  pugi::xml_node test = suite.append_child("testcase");
  add_attribute(test, "classname", c.lane);
  add_attribute(test, "name", c.name);
  if (c.element == "skipped") {
    add_attribute(test.append_child("skipped"), "message", c.text);
  } else if (!c.element.empty()) {
    const pugi::xml_node problem = test.append_child(c.element.c_str());
    add_attribute(problem, "type", c.kind);
    add_attribute(problem, "message", c.message);
    problem.text() = writable_in_xml(c.text).c_str();
  } else if (!c.message.empty()) {
    test.append_child("system-out").text() = writable_in_xml(c.message).c_str();
  }
}

std::string write(const std::vector<Record>& records) {
  std::vector<Case> cases;
  for (const Record& record : records) {
    if (record.session.kind == SessionKind::confirm) continue;  // its answer is in its parent's verdicts
    for (const Verdict& v : record.verdicts) cases.push_back(case_of(v));
    if (record.verdicts.empty()) add_launches(record, cases);
  }
  std::map<std::string, std::vector<const Case*>> suites;
  for (const Case& c : cases) suites[c.lane].push_back(&c);
  const auto count = [](const std::vector<const Case*>& some, const char* element) {
    return std::count_if(some.begin(), some.end(), [&](const Case* c) { return c->element == element; });
  };
  pugi::xml_document document;
  pugi::xml_node root = document.append_child("testsuites");
  add_attribute(root, "name", "swarmperf");
  for (const auto& [lane, some] : suites) {
    pugi::xml_node suite = root.append_child("testsuite");
    add_attribute(suite, "name", lane);
    suite.append_attribute("tests") = some.size();
    suite.append_attribute("failures") = count(some, "failure");
    suite.append_attribute("errors") = count(some, "error");
    suite.append_attribute("skipped") = count(some, "skipped");
    for (const Case* c : some) add_case(suite, *c);
  }
  std::ostringstream out;
  document.save(out, "  ");
  return out.str();
}

EXPORT({"junit", "JUnit's XML: one test case per verdict", write});

}  // namespace
}  // namespace harness::junit_format
