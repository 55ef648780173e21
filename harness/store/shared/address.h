// Parses and masks the address of a shared database, which users can give wherever a database file is accepted:
// postgresql://USER:PASSWORD@HOST:PORT/DATABASE?OPTIONS
#pragma once

#include <string>
#include <string_view>

namespace harness {

bool is_shared(std::string_view db);

// Returns `text` with the password of every such address replaced by ***. Passwords must never be shown or stored.
std::string masked(std::string_view text);

// Throws Error(usage) for a mistyped address that isn't a file either, such as postgres//HOST/DATABASE.
void reject_mistyped_address(const std::string& db);

// Throws Error(usage) if the address is ambiguous or wrongly encoded. libpq's own error message might quote a part of
// the password, and masked() wouldn't recognise that part.
void check_address(const std::string& address);

// Rewrites the address for an older libpq (`version` is PQlibVersion()). Hosted databases use newer options:
// `sslrootcert=system` needs version 16, and `sslnegotiation` needs 17. `authorities` is the system's CA file.
std::string address_for_libpq(std::string address, int version, const std::string& authorities);

// Returns the path of the system's file of trusted certificates, or "".
std::string trusted_authorities();

// Returns a readable file name that is unique to the address, and contains no password.
std::string file_name_of(const std::string& address);

}  // namespace harness

#include "compat/names/address.h"
