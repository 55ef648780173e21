// Keeps passwords and keys out of errors, warnings and saved steps. llm/secrets.cpp and llm/url.cpp do the same.
/* global btoa */

/** The values of all other headers and parameters count as secrets, because services give their keys many names. */
const harmlessName = /(^|[-_])(version|beta|type|accept)($|[-_])/i;
/** Local servers take keys such as "none" or "ollama", whose masking would garble their errors. */
const minKeyLength = 8, minPasswordLength = 4;

/** Returns the bytes of percent-encoded text, one in each character. A stray % stays. @param {string} text */
const percentDecoded = (text) => text.replace(/%([0-9a-f]{2})/gi, (_, digits) => String.fromCharCode(parseInt(digits, 16)));

/** Returns the URL's user name and password as HTTP's basic authentication sends them, or "" if it has none. @param {URL} url */
export const basicCredentials = ({username, password}) => (username || password ? btoa(percentDecoded(`${username}:${password}`)) : "");

/** Returns null if the text isn't a URL. The parser's own error would contain the text. @param {string} text @param {string} [base] */
export function parseUrl(text, base) {
  try {
    return new URL(text, base);
  } catch {
    return null;
  }
}

/** Returns an address for messages: it has no user name, password, query or fragment. @param {URL} url */
export function shownUrl({protocol, host, pathname, search, hash}) {
  // In https://ann:12/34@host, the parser takes the password for a port and a path.
  const mayHaveSplitPassword = /[^/]@/.test(pathname + search + hash);
  return mayHaveSplitPassword ? `${protocol}//***` : `${protocol}//${host}${pathname}`;
}

/** Masks the passwords and keys of the addresses in an error. fetch() quotes a whole URL if it rejects it. @param {string} text */
export const maskUrls = (text) => text
  .replace(/(:\/\/)[^\s/]*@/g, "$1***@")
  .replace(/([?&][\w.-]*(?:key|token|secret|passw|pwd|sig|auth|credential)[\w.-]*=)[^\s&"']+/gi, "$1***");

/**
 * Returns a function that masks the secrets of a request in text from its server, which may quote them in an error.
 * @param {URL} url @param {Iterable<[string, string]>} headers
 */
export function createMask(url, headers) {
  const encodedParameters = url.search.slice(1).split("&").map((parameter) => [parameter.split("=")[0], parameter.slice(parameter.indexOf("=") + 1)]);
  const values = [...encodedParameters, ...url.searchParams, ...headers].filter(([name]) => !harmlessName.test(name)).map(([, value]) => value);
  // A header has words around its key, as in "Bearer KEY" or "session=KEY; theme=dark".
  const keys = [basicCredentials(url), ...values, ...values.flatMap((value) => value.split(/[ ;,=]/))].filter(({length}) => length >= minKeyLength);
  const password = url.password || url.username;  // An address may have a token instead of a user name.
  const decodedPassword = new TextDecoder().decode(Uint8Array.from(percentDecoded(password), (byte) => byte.charCodeAt(0)));
  const passwords = [password, decodedPassword].filter(({length}) => length >= minPasswordLength);
  const secrets = [...keys, ...passwords].sort((a, b) => b.length - a.length);  // One may contain another.
  return (/** @type {string} */ text) => secrets.reduce((masked, secret) => masked.replaceAll(secret, "***"), text);
}
