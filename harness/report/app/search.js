// Implements the search field for benchmarks, commits and authors. It keeps the cards and rows that contain every word (!word excludes),
// and expands the tables that have matches. The query is kept in the URL, ?find=…, so that a result can be shared.
import {make} from "./elements.js";

export function search(overview) {
  const statusLine = make("span", {role: "status"});
  const field = make("input", {type: "search", id: "find", title: "!word excludes", autocomplete: "off"});
  const before = new Map(), texts = new Map();
  const textOf = (element) => {
    const whole = () => [element.textContent, ...[...element.querySelectorAll("[title]")].map(({title}) => title)].join(" ").toLowerCase();
    if (!texts.has(element)) texts.set(element, whole());
    return texts.get(element);
  };
  const look = () => {
    const words = field.value.toLowerCase().split(/\s+/).filter((word) => word && word !== "!");
    const fits = (element) => words.every((word) => word[0] === "!" ? !textOf(element).includes(word.slice(1)) : textOf(element).includes(word));
    let found = 0;
    if (words.length) for (const one of overview.querySelectorAll("table.cut")) one.classList.remove("cut");
    for (const card of overview.querySelectorAll("article.card")) {
      card.fill();
      card.hidden = !fits(card);
      if (!card.hidden && words.length > 0) found += 1;
    }
    // The results of a comparison aren't in a collapsible section.
    for (const row of overview.querySelectorAll(":scope > section.card tbody tr")) {
      if (row.closest("details")) continue;
      row.hidden = !fits(row);
      if (!row.hidden && words.length > 0) found += 1;
    }
    for (const one of overview.querySelectorAll("details.part")) {
      if (!before.has(one)) before.set(one, one.open);
      if (words.length) one.fill();
      const rows = [...one.querySelectorAll("tbody tr")], left = rows.filter((row) => { row.hidden = !fits(row); return !row.hidden; }).length;
      one.hidden = words.length > 0 && !left;
      one.open = words.length ? left > 0 : before.get(one);
      found += words.length > 0 && left;
    }
    statusLine.textContent = words.length ? `${found} found` : "";
  };
  field.addEventListener("input", () => {
    look();
    const address = new URL(location.href);
    if (field.value) address.searchParams.set("find", field.value);
    else address.searchParams.delete("find");
    try {
      history.replaceState(null, "", address);
    } catch {
      // Some browsers don't allow changing the URL of a local file.
    }
  });
  field.value = new URL(location.href).searchParams.get("find") || "";
  if (field.value) look();
  return make("div.search", make("label", {for: "find"}, "Find a benchmark, commit or author"), field, statusLine);
}
