// The address of a shared database, which users can give wherever a database file is accepted. It has either of libpq's
// forms: postgresql://USER@HOST:PORT/DATABASE?OPTIONS, or "host=HOST dbname=DATABASE".
#pragma once

#include <string>
#include <string_view>

#include "harness/support/secrets.h"

namespace harness {

bool is_shared(std::string_view db);

// Returns an address with *** for its passwords, or a file's name as it is. It may throw as check_address() does.
std::string shown_address(const std::string& db);

// Throws Error(usage) for a mistyped address that isn't a file either, such as postgres//HOST/DATABASE.
void reject_mistyped_address(const std::string& db);

// Throws Error(usage) if libpq can't read the address, or would take a part of the password for something else.
void check_address(const std::string& address);

// Rewrites the address for an older libpq (`version` is PQlibVersion()). Hosted databases use newer options:
// `sslrootcert=system` needs version 16, and `sslnegotiation` needs 17. `authorities` is the system's CA file.
std::string address_for_libpq(std::string address, int version, const std::string& authorities);

// Returns the path of the system's file of trusted certificates, or "".
std::string trusted_authorities();

// Returns a readable file name that is unique to the address, and contains no password.
std::string file_name_of(const std::string& address);

}  // namespace harness
