// Draws grouped bars on a logarithmic scale. Each shows how many times as fast, or as long, a benchmark is as its reference.
const fills = ["first", "second", "third", "fourth"], usuallyShown = 16;

function bars({id, title, note, groups, ticks, below = ""}) {
  if (!groups.length) return undefined;
  const section = make("section.card", {id}), kinds = [...new Set(groups.flatMap((group) => group.bars.map(({kind}) => kind)))];
  const legend = kinds.map((kind, i) => [make(`span.key.${fills[i % fills.length]}`), ` ${kind}  `]);
  const show = (some) => {
    const says = `${title}: ${some.map(({name, bars: own}) => `${name} ${own.map((bar) => bar.says).join(", ")}`).join("; ").slice(0, 4000)}`;
    section.replaceChildren(make("h2", title), make("p.muted", note),
      figure({address: id, title, says, legend, height: 200}, (width) => drawBars(some, kinds, ticks, below, width)));
    if (some.length < groups.length) section.append(make("button", {type: "button", click: () => show(groups)}, `Show all ${groups.length}`));
  };
  show(groups.slice(0, usuallyShown));
  return section;
}

function drawBars(groups, kinds, ticks, below, width) {
  const shown = groups.flatMap((group) => group.bars.map(({times}) => times)).filter((times) => times > 0);
  const low = Math.min(1, ...shown), high = Math.max(2, ...shown), names = Math.min(230, 0.38 * width), rows = [];
  const x = (times) => names + 8 + (width - names - 70) * Math.log(Math.max(low, times) / low) / Math.log(high / low);
  const fitting = (name) => {
    const letters = [...name], half = Math.floor(names / 12.8) - 1;
    return letters.length > 2 * half + 2 ? `${letters.slice(0, half).join("")}…${letters.slice(-half).join("")}` : name;
  };
  let y = 20;
  for (const {name, bars: own} of groups) {
    rows.push(make("text.name", {x: 0, y: y + 5.5 * own.length + 3}, fitting(name), make("title", name)));
    for (const {times, text, kind, says} of own) {
      const [from, to] = [x(1), x(times)].sort((a, b) => a - b), fill = times < 1 && below || fills[kinds.indexOf(kind) % fills.length];
      rows.push(make(`rect.${fill}`, {x: from, y, width: Math.max(2, to - from), height: 8}, make("title", `${name}, ${says}`)),
        make("text", {x: to + 5, y: y + 8}, text));
      y += 11;
    }
    y += 9;
  }
  const marks = ticks.filter((times) => times >= low && times <= high).map((times) => [
    make(`line.${times === 1 ? "zero" : "grid"}`, {x1: x(times), x2: x(times), y1: 14, y2: y}),
    make("text", {x: x(times), y: 10, "text-anchor": "middle"}, `${times}×`),
  ]);
  return make("svg.points", {viewBox: `0 0 ${width} ${y}`, width, height: y}, marks, rows);
}

function peers() {
  const all = facts.peers || [], plain = all.filter(({against}) => against === "naive"), others = all.filter(({against}) => against !== "naive");
  const groupsOf = (own, kindOf) => [...new Set(own.map(({name}) => name))].map((name) => ({name, bars: own.filter((one) => one.name === name).map((one) => {
    const kind = kindOf(one);
    return {kind, times: one.times, text: String(Number(one.times.toPrecision(3))), says: `${kind}: ${one.text}, ${one.own} instead of ${one.other} (${one.case})`};
  })}));
  const isOne = new Set(others.map(({platform}) => platform)).size < 2, note = "How many times as fast, at the size where ours does worst";
  return [
    bars({id: "plain-loop", title: "Against the plain loop", note, groups: groupsOf(plain, ({platform}) => platform), ticks: [0.1, 1, 10, 100, 1000], below: "worse"}),
    bars({id: "libraries", title: "Against other libraries", note, below: "worse", ticks: [0.1, 0.5, 1, 2, 10, 100, 1000],
      groups: groupsOf(others, ({against, platform}) => isOne ? against : `${against}, ${platform}`)}),
  ];
}

function platforms() {
  const groups = (facts.platforms || []).map(({name, case: which, values}) => ({name, bars: values.map(([kind, text, times]) => ({kind, text, times, says: `${kind}: ${text} (${which})`}))}));
  return bars({id: "platforms", title: "Native, Node and browser", note: "How many times as long as the first", groups, ticks: [1, 2, 10, 100, 1000]});
}
