// Finds the web address of a clone's origin, so that a report can link its commits without --repository.
#pragma once

#include <string>

namespace page {

// Returns "https://example.org/shop/cart" for that address with or without credentials and ".git", and for the ssh
// forms of it. Reports are published, so anything else gives "": a folder, http://, an alias of ssh, or an address that
// may still hold a secret.
std::string web_address_of(const std::string& remote_url);

// Returns the web address of the origin of the clone that contains `folder`, or "".
std::string web_address_of_origin(const std::string& folder);

}  // namespace page
