// Writes the report as one HTML file that opens offline: the template in app/, with styles, script and facts inlined.
// User-supplied text is escaped, and the content security policy forbids any script other than our own.
#pragma once

#include <string>

#include "harness/report/report_data.h"

namespace page {

// The build generates these from app/.
struct Assets {
  const char *shell, *style, *script;
};
extern const Assets assets;

std::string as_html(json facts);

// Call this first, so that texts use µ and arrows regardless of the terminal's locale.
void force_utf8_locale();

// Escapes text for HTML, including quoted attributes.
std::string escaped(std::string_view text);

}  // namespace page
