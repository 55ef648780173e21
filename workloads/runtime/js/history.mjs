// The default policy for a conversation that doesn't fit its model's context. llm/history.cpp does the same.

/** @typedef {import("./models.d.ts").Said} Said */

const minLengthToCut = 200;  // halving a shorter text would save little more than cutNote adds
const cutNote = "\n[The rest was left out, because the conversation is too long.]";

/** @param {Said} message */
const messageSize = ({text, calls = [], thoughts}) => calls.reduce((sum, {name, input}) => sum + name.length + input.length, text.length + (thoughts ? JSON.stringify(thoughts).length : 0));

/** Returns the number of characters in the messages' texts, calls and reasoning. @param {Said[]} history */
export const historySize = (history) => history.reduce((sum, message) => sum + messageSize(message), 0);

/** Shortens the history to about half its size, by the rules in models.d.ts. @param {Said[]} messages @returns {Said[]} */
export function halveHistory(messages) {
  const history = messages.map((message) => ({...message}));
  let total = historySize(history);
  for (const target = Math.floor(total / 2); total > target;) {
    const current = Math.max(0, history.map(({role}) => role).lastIndexOf("user"));
    /**
     * Returns the longest message that may be cut. The model's answers are never cut, because servers check their signatures.
     * @param {number} first
     */
    const longestFrom = (first) => history.reduce((/** @type {Said | null} */ longest, message, i) => {
      const mayCut = i >= first && (message.role === "tool" || (message.role === "user" && i !== current));
      return mayCut && message.text.length > (longest?.text.length ?? minLengthToCut) ? message : longest;
    }, null);
    let longest = longestFrom(0);
    if (longest && longest.text.length <= total / 2) longest = historySize(history.slice(current)) > total / 2 ? longestFrom(current) : null;
    if (longest) {
      const text = longest.text.slice(0, Math.floor(longest.text.length / 2)) + cutNote;
      total -= longest.text.length - text.length;
      longest.text = text;
    } else if (current > 0) {
      total -= historySize(history.splice(0, history.findIndex(({role}, i) => i > 0 && role === "user")));
    } else {
      break;
    }
  }
  return history;
}
