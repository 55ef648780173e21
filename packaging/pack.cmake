# CPack settings for the packages. scripts/package runs CPack.
set(CPACK_PACKAGE_NAME swarmperf)
set(CPACK_PACKAGE_VENDOR swarmperf)
set(CPACK_PACKAGE_CONTACT "the maintainers of swarmperf")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "did this change make the program slower?")
set(CPACK_RESOURCE_FILE_LICENSE ${PROJECT_SOURCE_DIR}/LICENSE)
set(CPACK_SYSTEM_NAME linux-${CMAKE_SYSTEM_PROCESSOR})
set(CPACK_STRIP_FILES ON)
set(CPACK_THREADS 2)
set(CPACK_GENERATOR DEB TXZ)
set(CPACK_PROJECT_CONFIG_FILE ${CMAKE_CURRENT_LIST_DIR}/pack_each.cmake)

set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
set(CPACK_DEBIAN_COMPRESSION_TYPE xz)
set(CPACK_DEBIAN_TOOL_PACKAGE_NAME swarmperf)
# These are only suggested, so that apt doesn't install them by default. Comparing two executables needs none of them.
set(CPACK_DEBIAN_TOOL_PACKAGE_SUGGESTS "git, nodejs, python3-matplotlib, valgrind, ninja-build, lld")
set(CPACK_COMPONENT_TOOL_DESCRIPTION "Compares two versions of a program on one machine and says slower, faster, same or unsure.")
set(CPACK_DEBIAN_DEV_PACKAGE_NAME libswarmperf-dev)
# Users link the static libraries against their own C library, which must not be older than the one used to compile them.
execute_process(COMMAND getconf GNU_LIBC_VERSION OUTPUT_VARIABLE c_library OUTPUT_STRIP_TRAILING_WHITESPACE)
string(REPLACE "glibc " "" c_library "${c_library}")
set(CPACK_DEBIAN_DEV_PACKAGE_DEPENDS "libbenchmark-dev, libc6-dev (>= ${c_library})")
set(CPACK_DEBIAN_DEV_PACKAGE_RECOMMENDS
    "libarchive-dev, libdw-dev, libfmt-dev, libsqlite3-dev, libsqlitecpp-dev, libtomlplusplus-dev, libutf8proc-dev, libxxhash-dev, nlohmann-json3-dev, zlib1g-dev, libcpp-httplib-dev, liblz4-dev, libsodium-dev, nettle-dev, libcurl4-openssl-dev, libnats-dev, pkgconf")
set(CPACK_COMPONENT_DEV_DESCRIPTION "Headers, libraries and a CMake package: declare benchmarks, measure from a program, or use the agent runtime.")
include(CPack)
