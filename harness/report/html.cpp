#include "harness/report/html.h"

#include <fmt/format.h>

#include <cstdlib>
#include <map>

#include "harness/report/plain_summary.h"
#include "harness/support/hash_text.h"

namespace page {
namespace {

// Escapes the text, and wraps anything between backticks in <code>.
std::string with_code_tags(const std::string& text) {
  std::string out;
  bool is_code = false;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find('`', begin), text.size());
    const std::string part = escaped(std::string_view(text).substr(begin, end - begin));
    out += is_code ? "<code>" + part + "</code>" : part;
    is_code = !is_code;
    begin = end + 1;
  }
  return out;
}

std::string header_html(const json& page) {
  std::string kicker, headline, grounds;
  for (const json& part : page["kicker"]) kicker += (kicker.empty() ? "" : " · ") + escaped(part.get<std::string>());
  for (const json& part : page["headline"]) {
    const std::string text = escaped(part[0].get<std::string>());
    headline += part[1] == "" ? text : fmt::format("<span class=\"{}\">{}</span>", part[1].get<std::string>(), text);
  }
  for (const json& sentence : page["grounds"]) grounds += (grounds.empty() ? "" : " ") + with_code_tags(sentence);
  return fmt::format("<p class=\"kicker\">{}</p>\n<h1>{}</h1>\n<p class=\"grounds\">{}</p>", kicker, headline, grounds);
}

std::string static_summary_html(const json& page) {
  std::string out;
  for (const json& answer : page.value("answers", json::array()))
    out += fmt::format("<p>{} <b>{}</b> {}</p>\n", escaped(answer["question"].get<std::string>()),
                       escaped(answer["answer"].get<std::string>()), escaped(answer["text"].get<std::string>()));
  if (const PlainTable table = plain_table(page); !table.rows.empty()) {
    out += "<table class=\"plain\"><thead><tr>";
    for (const std::string& title : table.titles) out += "<th scope=\"col\">" + escaped(title) + "</th>";
    out += "</tr></thead>\n<tbody>";
    for (const PlainTable::Row& row : table.rows) {
      out += "<tr>";
      for (std::size_t i = 0; i < row.cells.size(); ++i) {
        const std::string text = escaped(row.cells[i]);
        out += i == 0                        ? "<th scope=\"row\"><bdi>" + text + "</bdi></th>"
               : i == 1 && !row.tone.empty() ? fmt::format("<td class=\"{}\">{}</td>", row.tone, text)
                                             : "<td><bdi>" + text + "</bdi></td>";
      }
      out += "</tr>\n";
    }
    out += "</tbody></table>";
  }
  const json steps = page.value("steps", json::array());
  if (steps.empty()) return out;
  out += "<dl class=\"commands\">";
  for (const json& step : steps)
    out += fmt::format("<div><dt>{}</dt><dd><code>{}</code></dd></div>", escaped(step[0].get<std::string>()),
                       escaped(step[1].get<std::string>()));
  return out + "</dl>";
}

// Serialises JSON so that it can't close the <script> element that contains it.
std::string script_safe_json(const json& value) {
  const std::string text = value.dump(-1, ' ', false, json::error_handler_t::replace);
  std::string out;
  out.reserve(text.size() + text.size() / 16);
  for (const char c : text) c == '<' ? out += "\\u003c" : out += c;
  return out;
}

}  // namespace

std::string escaped(std::string_view text) {
  std::string out;
  for (const char c : text) {
    switch (c) {
      case '&':
        out += "&amp;";
        break;
      case '<':
        out += "&lt;";
        break;
      case '>':
        out += "&gt;";
        break;
      case '"':
        out += "&quot;";
        break;
      case '\'':
        out += "&#39;";
        break;
      default:
        out += c;
    }
  }
  return out;
}

void force_utf8_locale() { setenv("LC_ALL", "C.UTF-8", 1); }

std::string as_html(json facts) {
  const std::string entry = facts["entry"].dump(-1, ' ', false, json::error_handler_t::replace);
  facts.erase("entry");
  const std::string data = script_safe_json(facts);
  // The nonce is the hash of all the page's data. The data can't contain its own hash, so no injected script can run.
  const std::string nonce = harness::hash_text(data);
  const std::string policy = fmt::format(
      "default-src 'none'; img-src data: blob:; style-src-elem 'nonce-{0}'; style-src-attr 'unsafe-inline'; script-src "
      "'nonce-{0}'; connect-src {1}; base-uri 'none'; form-action 'none'",
      nonce, facts["served"].get<bool>() ? "'self'" : "'none'");
  const std::map<std::string_view, std::string> substitutions = {
      {"title", escaped(facts["title"].get<std::string>()) + " · swarmperf"},
      {"meta",
       fmt::format(
           "<meta http-equiv=\"Content-Security-Policy\" content=\"{}\">\n<meta name=\"swarmperf\" content=\"{}\">",
           policy, escaped(entry))},
      {"nonce", nonce},
      {"style", assets.style},
      {"script", assets.script},
      {"header", header_html(facts)},
      {"plain", static_summary_html(facts)},
      {"facts", data}};
  std::string out;
  std::string_view rest = assets.shell;
  while (true) {
    const std::size_t begin = rest.find("{{"), end = rest.find("}}", begin);
    if (begin == std::string_view::npos || end == std::string_view::npos) return out.append(rest);
    out.append(rest.substr(0, begin)).append(substitutions.at(rest.substr(begin + 2, end - begin - 2)));
    rest.remove_prefix(end + 2);
  }
}

}  // namespace page
