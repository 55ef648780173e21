// Keeps what the reader has chosen in the URL's query, as in ?find=parse&zoom.ID=OLD..NEW, so that links, reloading and Back keep it.
// A control only calls choose(). What it changes is drawn by a listener, which is also called if the URL changes in another way.
let query = new URLSearchParams(location.search), isInUrl = true;

/** @type {Set<{name: string, value: string, element: Element, show: (value: string) => void}>} */
const listeners = new Set();

/** Returns the chosen value, or "" for the default. @param {string} name */
export const chosen = (name) => query.get(name) ?? "";

function notify() {
  for (const listener of listeners) {
    if (!listener.element.isConnected) listeners.delete(listener);
    else if (listener.value !== chosen(listener.name)) listener.show(listener.value = chosen(listener.name));
  }
}

/** @param {string} name @param {string} value */
export function choose(name, value) {
  if (value) query.set(name, value);
  else query.delete(name);
  const url = new URL(location.href);
  url.search = query.toString();
  try {
    history.replaceState(null, "", url);
    isInUrl = true;
  } catch {
    isInUrl = false;  // Some browsers don't allow changing the URL of a local file.
  }
  notify();
}

/**
 * Calls `show` with the chosen value now, and whenever it changes while `element` is on the page.
 * @param {string} name @param {Element} element @param {(value: string) => void} show
 */
export function onChoice(name, element, show) {
  listeners.add({name, value: chosen(name), element, show});
  show(chosen(name));
}

/**
 * Like onChoice(), for something that opens and closes. Returns the function that opens or closes it.
 * @param {string} id @param {Element} element @param {boolean} isOpenAtFirst @param {(isOpen: boolean) => void} show
 */
export function onOpenChoice(id, element, isOpenAtFirst, show) {
  onChoice(`open.${id}`, element, (value) => show(value ? value === "yes" : isOpenAtFirst));
  return (/** @type {boolean} */ isOpen) => {
    show(isOpen);  // A search may have opened it, which isn't a choice.
    choose(`open.${id}`, isOpen === isOpenAtFirst ? "" : isOpen ? "yes" : "no");
  };
}

addEventListener("popstate", () => {
  if (isInUrl) query = new URLSearchParams(location.search);
  notify();
});
