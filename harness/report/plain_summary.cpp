#include "harness/report/plain_summary.h"

#include <fmt/format.h>

#include "harness/text/markdown.h"

namespace page {
namespace {

constexpr std::size_t max_plain_rows = 100;

std::string text_of(const json& cell) { return cell.is_array() ? cell[0].get<std::string>() : cell.get<std::string>(); }

std::string before_and_after(const json& entry) {
  const std::string before = entry["before"], after = entry["after"];
  return before.empty() || after.empty() ? before + after : before + " → " + after;
}

std::string full_name(const json& entry) {
  const std::string name = entry["name"], about = entry["about"];
  return about.empty() ? name : name + " (" + about + ")";
}

std::string change_origin_text(const json& block) {
  std::string text = block["title"];
  if (const std::string commit = block["commit"]; !commit.empty() && text.find(commit) == std::string::npos)
    text = fmt::format("{} \"{}\"", commit, text);
  for (const char* key : {"author", "day"}) {
    if (block[key] != "") text += ", " + block[key].get<std::string>();
  }
  if (block["acceptance"] != "") text += "; " + block["acceptance"].get<std::string>();
  return text;
}

PlainTable plain_history_table(const json& page) {
  PlainTable table{{"Benchmark", "Change", "Before → after", "Since"}, {}};
  for (const auto& [key, tone] :
       {std::pair{"slower", "worse"}, {"accepted", "worse"}, {"faster", "better"}, {"changed", ""}}) {
    for (const json& block : page.value(key, json::array())) {
      for (const json& entry : block["entries"])
        table.rows.push_back({tone,
                              {full_name(page["benchmarks"][entry["benchmark"].get<std::size_t>()]), entry["change"],
                               before_and_after(entry), change_origin_text(block)}});
    }
  }
  return table;
}

PlainTable plain_comparison_table(const json& page) {
  PlainTable table{{"Benchmark", "Change", "Before → after", "Note"}, {}};
  for (const json& entry : page["results"]) {
    if (entry["word"] == "same") continue;
    table.rows.push_back({entry["tone"],
                          {full_name(entry),
                           fmt::format("{} {} {}", entry["sign"].get<std::string>(), entry["word"].get<std::string>(),
                                       entry["change"].get<std::string>()),
                           before_and_after(entry), entry["note"]}});
  }
  return table;
}

PlainTable plain_targets_table(const json& targets) {
  PlainTable table{{"Target that is missed", "Measured", "Wanted", "By"}, {}};
  for (const json& t : targets["list"]) {
    if (t["status"] == "missed") table.rows.push_back({"worse", {t["title"], t["value"], t["target"], t["benchmark"]}});
  }
  return table;
}

PlainTable to_plain_table(const json& source) {
  PlainTable table;
  for (const json& column : source["columns"]) table.titles.push_back(column[0]);
  for (const json& row : source["rows"]) {
    PlainTable::Row& plain_row = table.rows.emplace_back();
    for (const json& cell : row) plain_row.cells.push_back(text_of(cell));
  }
  return table;
}

PlainTable untruncated_plain_table(const json& page) {
  for (const json& table : page.value("tables", json::array())) {
    if (table["id"] == "tried") return to_plain_table(table);
  }
  if (page["kind"] == "comparison") return plain_comparison_table(page);
  if (PlainTable table = plain_history_table(page); !table.rows.empty()) return table;
  if (page.contains("targets")) return plain_targets_table(page["targets"]);
  return page.value("tables", json::array()).empty() ? PlainTable() : to_plain_table(page["tables"][0]);
}

std::string markdown_table_row(const std::vector<std::string>& cells) {
  std::string line = "|";
  for (const std::string& cell : cells) line += " " + harness::markdown_text(cell, 200) + " |";
  return line + "\n";
}

}  // namespace

PlainTable plain_table(const json& page) {
  PlainTable table = untruncated_plain_table(page);
  if (table.rows.size() > max_plain_rows) table.rows.resize(max_plain_rows);
  return table;
}

std::string as_markdown(const json& page) {
  const auto to_markdown = [](const json& text) { return harness::markdown_text(text.get<std::string>(), 400); };
  std::string out = "# " + to_markdown(page["title"]) + "\n\n", kicker, grounds;
  for (const json& sentence : page["grounds"]) grounds += (grounds.empty() ? "" : " ") + to_markdown(sentence);
  for (const json& part : page["kicker"]) kicker += (kicker.empty() ? "" : " · ") + to_markdown(part);
  out += grounds + "\n\n" + kicker + "\n";
  if (page.contains("answers")) out += "\n";
  for (const json& answer : page.value("answers", json::array()))
    out += fmt::format("- {} **{}**{}\n", to_markdown(answer["question"]), to_markdown(answer["answer"]),
                       answer["text"] == "" ? "" : " (" + to_markdown(answer["text"]) + ")");
  if (const PlainTable table = plain_table(page); !table.rows.empty()) {
    out += "\n" + markdown_table_row(table.titles) + "|";
    for (std::size_t i = 0; i < table.titles.size(); ++i) out += " --- |";
    out += "\n";
    for (const PlainTable::Row& row : table.rows) out += markdown_table_row(row.cells);
  }
  for (const json& note : page.value("notes", json::array())) {
    if (!note["urgent"].get<bool>()) continue;
    const std::string code = to_markdown(note["code"]), subject = to_markdown(note["subject"]);
    out += "\n- " + (code.empty() ? "" : code + " ") + (subject.empty() ? "" : subject + ": ") +
           to_markdown(note["text"]) + "\n";
  }
  for (const json& step : page.value("steps", json::array()))
    out += harness::markdown_step(to_markdown(step[0]), step[1]);
  if (page.contains("targets") &&
      page["title"] != page["targets"]["text"].get<std::string>() + page["targets"]["rest"].get<std::string>())
    out += fmt::format("\n{}{}.\n", to_markdown(page["targets"]["text"]), to_markdown(page["targets"]["rest"]));
  return out;
}

}  // namespace page
