// Turns a model's address, key and headers into what each request needs, and checks that no secret would travel unencrypted.
/* global Headers */
import {basicCredentials, createMask, parseUrl, shownUrl} from "./secrets.mjs";

/**
 * @typedef {object} Endpoint
 * @property {string} url the address to which requests are posted
 * @property {string} name the base URL without its secrets, for messages
 * @property {Headers} headers
 * @property {boolean} hasPrivateHeaders whether there are secrets that fetch() would pass on in a redirect to another origin
 * @property {(text: string) => string} mask hides the secrets in text from the server
 */

const loopbackHosts = ["127.0.0.1", "localhost", "[::1]"];

/** Replaces the error of Headers(), which quotes the invalid value. @param {Record<string, string>} fields @param {string} option */
function toHeaders(fields, option) {
  try {
    return new Headers(fields);
  } catch {
    throw new TypeError(`${option}: there is a character that HTTP headers can't have, such as a line break; remove it`);
  }
}

/**
 * Throws a TypeError that doesn't contain the secrets.
 * @param {{url: string, key: string, headers: Record<string, string>}} plan @param {import("./model_forms.mjs").Form} form @returns {Endpoint}
 */
export function endpointOf({url: address, key, headers: customFields}, form) {
  const url = parseUrl(address);
  if (url === null || !["http:", "https:"].includes(url.protocol)) throw new TypeError("url: want https://host/v1 or the like; percent-encode the / ? # of a password");
  const name = shownUrl(url).replace(/\/+$/, ""), credentials = basicCredentials(url), customHeaders = [...toHeaders(customFields, "headers")];
  if (url.protocol === "http:" && !loopbackHosts.includes(url.hostname)) {
    if (key) throw new TypeError(`url: all could read the key on its way to ${name}; use https://`);
    if (customHeaders.length > 0) throw new TypeError(`url: anyone could read the headers on their way to ${name}; use https://`);
    if (credentials) throw new TypeError(`url: anyone could read the password on its way to ${name}; use https://`);
  }
  // fetch() refuses an address with a password, so that goes into the header in which curl would send it.
  const headers = toHeaders({"Content-Type": "application/json", ...form.headers(key)}, "key");
  if (credentials && !headers.has("Authorization")) headers.set("Authorization", `Basic ${credentials}`);
  for (const [header, value] of customHeaders) headers.set(header, value);
  const mask = createMask(url, headers);
  url.username = url.password = url.hash = "";
  url.pathname = url.pathname.replace(/\/+$/, "") + form.path;
  return {url: url.href, name, headers, hasPrivateHeaders: headers.has("x-api-key") || customHeaders.length > 0, mask};
}
