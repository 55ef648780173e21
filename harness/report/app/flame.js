// Draws a profile as a table of functions and a flame graph. Clicking a box zooms in, clicking a caller zooms out, and the arrow keys navigate.
function flame(root, isChange = true) {
  const boxes = new Map();
  const build = (call, above, of) => {
    const item = make("li", make(`button.box.${call.shade > 0 ? isChange ? "slower" : "hot" : call.shade < 0 ? "faster" : ""}.by${Math.abs(call.shade)}`,
      {type: "button", tabindex: above ? -1 : 0, title: `${call.name.slice(0, 400)}\n${call.text} ${call.change}`}, call.name.slice(0, 200), call.change && ` ${call.change}`));
    item.style.width = `${100 * call.share / (of || 1)}%`;
    if (call.inner.length) item.append(make("ul", call.inner.map((inner) => build(inner, call, call.share))));
    boxes.set(item, call);
    return item;
  };
  const node = make("ul.flame", {"aria-label": "Calls, the outermost first"}, build(root, null, root.share));
  node.addEventListener("click", ({target}) => {
    const chosen = target.closest("li");
    for (const item of boxes.keys()) {
      item.classList.toggle("wide", item.contains(chosen));
      item.hidden = !item.contains(chosen) && !chosen.contains(item);
    }
  });
  node.addEventListener("keydown", (event) => {
    const item = event.target.closest("li");
    const to = {ArrowUp: item.parentElement.closest("li"), ArrowDown: item.querySelector("li:not([hidden])"),
      ArrowLeft: item.previousElementSibling, ArrowRight: item.nextElementSibling}[event.key];
    if (!to || to.hidden) return;
    event.preventDefault();
    event.target.tabIndex = -1;
    to.firstElementChild.tabIndex = 0;
    to.firstElementChild.focus();
  });
  return node;
}

// With a `name`, the cause is one of several things on its page, so its flame graph is folded.
function causeOf(cause, name) {
  if (!cause) return undefined;
  const {text, commit, url, lines, allocations, calls} = cause;
  const graph = calls && [flame(calls),
    make("p.legend", "A box is as wide as the extra time in a function or a line, with its callees, as a short profile estimates it. ",
      make("span.worse", "Colour"), ": the time is spent right there, or in a library that it calls.")];
  return make("div.cause", make("h2", "Cause", name && [" of ", name]), make("p", make("b", text.charAt(0).toUpperCase() + text.slice(1)), commit && ["; ", link(commit, url)]),
    lines.length > 0 && make("pre", {tabindex: 0}, lines.map(([number, code, isCause]) => make(isCause ? "mark" : "span", `${String(number).padStart(5)}  ${code}\n`))),
    allocations && make("p", `Allocations: ${allocations}`),
    graph && (name ? make("details", make("summary", make("h2", "Flame graph")), graph) : graph));
}

function profileOf({answer, versions, functions, calls, paired, width = "time"}) {
  const rows = functions.map(([name, share, before, after, change, tone]) => {
    const bar = make("span.bar");
    bar.style.width = `${Math.max(1, 100 * share)}%`;
    return [[make("span.name", nameOf(name, 160)), name], make("span.bars", bar), ...paired ? [before, after, [change, undefined, tone]] : [after]];
  });
  return [make("p", make("b", prose(answer)), make("small", versions)),
    calls && [flame(calls, paired), make("p.legend", `A box is as wide as the ${width} in a function and its callees. `,
      !paired ? "The yellower, the more of it is in the function itself. " : ["Colour: the function itself takes ", make("span.worse", "longer"), " or ",
      make("span.better", "less"), ". The rest is what the boxes below leave over. Each box is estimated separately, so that can differ a little from the table. "], "Click a box to widen it.")],
    functions.length > 0 && table([["Function, without its callees", "name"], ["Share", "share"],
      ...(paired ? ["Before", "After", "Change"] : ["Time"]).map((title) => [title, "number"])], rows, {label: "Functions"})];
}
