// Replaces the Kerberos and LDAP functions that libpq uses to log in and to look up servers. Debian has no static
// libraries for them, so a static program reports both as unavailable. libpq then falls back to passwords, certificates
// and explicit addresses.
extern "C" {

using Status = unsigned;
constexpr Status unavailable = 16U << 16;  // GSS_S_UNAVAILABLE, RFC 2744
extern const void* const GSS_C_NT_HOSTBASED_SERVICE;
const void* const GSS_C_NT_HOSTBASED_SERVICE = nullptr;

// The first parameter of each function receives the mechanism's minor status code.
#define NO_KERBEROS(function)         \
  Status function(Status* minor) {    \
    if (minor != nullptr) *minor = 0; \
    return unavailable;               \
  }
NO_KERBEROS(gss_acquire_cred)
NO_KERBEROS(gss_delete_sec_context)
NO_KERBEROS(gss_display_status)
NO_KERBEROS(gss_import_name)
NO_KERBEROS(gss_init_sec_context)
NO_KERBEROS(gss_release_buffer)
NO_KERBEROS(gss_release_cred)
NO_KERBEROS(gss_release_name)
NO_KERBEROS(gss_unwrap)
NO_KERBEROS(gss_wrap)
NO_KERBEROS(gss_wrap_size_limit)

// Without a connection, libpq calls none of the other LDAP functions.
void* ldap_init() { return nullptr; }
#define NO_LDAP(function) \
  int function() { return -1; }
NO_LDAP(ldap_count_entries)
NO_LDAP(ldap_err2string)
NO_LDAP(ldap_first_entry)
NO_LDAP(ldap_get_values_len)
NO_LDAP(ldap_msgfree)
NO_LDAP(ldap_result)
NO_LDAP(ldap_search_st)
NO_LDAP(ldap_set_option)
NO_LDAP(ldap_simple_bind)
NO_LDAP(ldap_unbind)
NO_LDAP(ldap_value_free_len)
}
