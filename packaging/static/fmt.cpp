// Compiles fmt into the program, because Debian only has it as a shared library, which other machines lack.
#include <fmt/format-inl.h>

// The headers of fmt 9 and 10 don't instantiate these templates.
#if FMT_VERSION < 110000
template fmt::detail::thousands_sep_result<char> fmt::detail::thousands_sep_impl(fmt::detail::locale_ref);
template char fmt::detail::decimal_point_impl(fmt::detail::locale_ref);
template std::locale fmt::detail::locale_ref::get<std::locale>() const;
#endif
