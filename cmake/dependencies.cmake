# Finds the libraries of other projects. One that's missing or too old stops the configuration, with its name.
include_guard()

# The oldest supported versions are those of Debian 12.
set(oldest_benchmark 1.7)
set(oldest_CLI11 2.1)
set(oldest_Eigen3 3.4)
set(oldest_fmt 9)
set(oldest_nlohmann_json 3.11)
set(oldest_pugixml 1.13)
set(oldest_tomlplusplus 3.3)
set(oldest_xsimd 8.1)
set(oldest_GNU 12)
set(oldest_Clang 14)
# These libraries have no CMake package on some systems, so we look for a header and the library itself.
set(header_of_curl curl/curl.h)
set(header_of_dw elfutils/libdwfl.h)
set(header_of_elf gelf.h)
set(header_of_lz4 lz4.h)
set(header_of_nats nats/nats.h)
set(header_of_sodium sodium.h)
set(header_of_sqlite3 sqlite3.h)
set(header_of_utf8proc utf8proc.h)
set(header_of_xxhash xxhash.h)
set(header_of_z zlib.h)

# A compiler from conda has its own C library, so it can't use the system's headers and libraries.
file(REAL_PATH ${CMAKE_CXX_COMPILER} compiler_file)
if(compiler_file MATCHES "^(.+)/bin/[^/]+$")
  set(compiler_prefix ${CMAKE_MATCH_1})
  if(PROJECT_IS_TOP_LEVEL AND EXISTS ${compiler_prefix}/conda-meta)
    list(APPEND CMAKE_PREFIX_PATH ${compiler_prefix})
    list(APPEND CMAKE_IGNORE_PREFIX_PATH / /usr /usr/local)
  endif()
endif()

function(report_missing_library name)
  message(FATAL_ERROR "The library ${name} is missing. Run scripts/setup, or install it and add its folder to CMAKE_PREFIX_PATH")
endfunction()

function(require_version name version)
  if(version AND DEFINED oldest_${name} AND version VERSION_LESS oldest_${name})
    message(FATAL_ERROR "${name} ${version} is too old. Install ${oldest_${name}} or newer; docs/install.md explains how to do that without root")
  endif()
endfunction()
require_version("${CMAKE_CXX_COMPILER_ID}" "${CMAKE_CXX_COMPILER_VERSION}")

# require_package(<name> <options of find_package...>). It compares versions itself, because many packages would also refuse a
# newer major version.
macro(require_package name)
  find_package(${name} QUIET ${ARGN})
  if(NOT ${name}_FOUND)
    report_missing_library(${name})
  endif()
  require_version(${name} "${${name}_VERSION}")
endmacro()

# require_headers(<variable> <library> <header>) finds the include folder of a library that only has headers.
function(require_headers variable name header)
  # Emscripten's toolchain only searches its own folder, but headers don't depend on the target.
  string(REPLACE ":" ";" prefixes "$ENV{PATH}")
  list(TRANSFORM prefixes APPEND /..)
  find_path(${variable} ${header} PATHS ${prefixes} PATH_SUFFIXES include NO_CMAKE_FIND_ROOT_PATH)
  if(NOT ${variable})
    report_missing_library(${name})
  endif()
endfunction()

# find_system_library(<name>) defines the target swarmperf_system::<name> if the library is installed.
function(find_system_library name)
  find_path(SWARMPERF_${name}_HEADERS ${header_of_${name}})
  find_library(SWARMPERF_${name}_LIBRARY ${name})
  mark_as_advanced(SWARMPERF_${name}_HEADERS SWARMPERF_${name}_LIBRARY)
  if(SWARMPERF_${name}_HEADERS AND SWARMPERF_${name}_LIBRARY AND NOT TARGET swarmperf_system::${name})
    add_library(swarmperf_system::${name} INTERFACE IMPORTED GLOBAL)
    target_include_directories(swarmperf_system::${name} INTERFACE ${SWARMPERF_${name}_HEADERS})
    target_link_libraries(swarmperf_system::${name} INTERFACE ${SWARMPERF_${name}_LIBRARY})
  endif()
endfunction()

# link_system_libraries(<target> <names...>). The installed package only names them, because its users have them in other folders.
function(link_system_libraries target)
  foreach(name ${ARGN})
    find_system_library(${name})
    if(NOT TARGET swarmperf_system::${name})
      report_missing_library("${name} (${header_of_${name}})")
    endif()
    target_link_libraries(${target} PUBLIC $<BUILD_INTERFACE:swarmperf_system::${name}> INTERFACE $<INSTALL_INTERFACE:${name}>)
  endforeach()
endfunction()

# link_httplib(<target>). Distributions compile cpp-httplib into a library, whose header only matches it with the definitions from
# pkg-config. Elsewhere, the header has all the code.
function(link_httplib target)
  find_package(PkgConfig QUIET)
  if(PkgConfig_FOUND)
    pkg_check_modules(httplib QUIET IMPORTED_TARGET cpp-httplib)
  endif()
  if(httplib_FOUND)
    target_link_libraries(${target} PRIVATE PkgConfig::httplib)
    return()
  endif()
  require_headers(HTTPLIB_INCLUDE_DIR cpp-httplib httplib.h)
  file(STRINGS ${HTTPLIB_INCLUDE_DIR}/httplib.h has_code REGEX "^inline Server::Server\\(")
  if(NOT has_code)
    report_missing_library("cpp-httplib (pkg-config doesn't know it)")
  endif()
  target_include_directories(${target} SYSTEM PRIVATE ${HTTPLIB_INCLUDE_DIR})
endfunction()
