// Lets the reader switch between the histories of several branches.
import {make, prose} from "./elements.js";
import {facts, ownFacts, shownBranch} from "./facts.js";

/** Replaces the header's texts, which the program has written for the page's own branch. */
function showHeaderOfBranch() {
  const [kicker, headline, grounds] = document.querySelector("body > header")?.children ?? [];
  kicker.textContent = facts.kicker.join(" · ");
  headline.replaceChildren(...facts.headline.map((/** @type {string[]} */ [text, tone]) => (tone ? make(`span.${tone}`, text) : text)));
  grounds.replaceChildren(make("span", prose(facts.grounds.join(" "))));
  document.title = `${facts.title} · swarmperf`;
}

export function branchSwitch() {
  if (!ownFacts.branches) return false;
  if (shownBranch) showHeaderOfBranch();
  const names = [ownFacts.branch, ...ownFacts.branches.map((/** @type {{name: string}} */ {name}) => name)];
  const links = names.map((name) => (name === (shownBranch?.name ?? ownFacts.branch) ? make("b", name)
    : make("a", {href: `?branch=${encodeURIComponent(name)}`}, name)));
  return make("p.branches", "Branch: ", links.map((link, i) => [i > 0 && " · ", link]));
}
