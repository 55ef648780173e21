# SWARMPERF_STATIC links a program that needs no shared library, and so runs on any Linux of its architecture. Packages need that.
# Debian 12 has static versions of all libraries except fmt and toml++, which are compiled here.
option(SWARMPERF_STATIC "Link the program without shared libraries" OFF)
if(NOT SWARMPERF_STATIC)
  return()
endif()

set(advice "Build packages on Debian 12. For this machine, scripts/build tool is enough")
foreach(name archive dw elf event sqlite3 utf8proc xxhash z bz2 lzma nettle zstd c)
  find_library(archive_of_${name} lib${name}.a)
  if(NOT archive_of_${name})
    message(FATAL_ERROR "A static program needs lib${name}.a, which isn't installed. ${advice}")
  endif()
  set(SWARMPERF_${name}_LIBRARY ${archive_of_${name}})
endforeach()
set(SQLite3_LIBRARY ${archive_of_sqlite3} CACHE FILEPATH "")

# libarchive and libelf call these.
set(decompressors ${archive_of_z} ${archive_of_lzma} ${archive_of_bz2} ${archive_of_zstd} ${archive_of_nettle})

# The archives of elfutils 0.192 call functions that none of them defines.
file(CONFIGURE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/uses_libdw.cpp CONTENT
     "#include <elfutils/libdw.h>\nint main() { return dwarf_begin(0, DWARF_C_READ) != nullptr; }\n")
try_compile(links_libdw SOURCES ${CMAKE_CURRENT_BINARY_DIR}/uses_libdw.cpp LINK_OPTIONS -static
            LINK_LIBRARIES ${archive_of_dw} ${archive_of_elf} ${decompressors})
if(NOT links_libdw)
  message(FATAL_ERROR "This system's libdw.a (elfutils) can't be linked into a static program. ${advice}")
endif()
