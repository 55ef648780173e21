# Static builds of libraries that Debian only has as shared ones. They're EXCLUDE_FROM_ALL, because most builds don't need them.
add_library(only_shared STATIC EXCLUDE_FROM_ALL ${CMAKE_CURRENT_LIST_DIR}/fmt.cpp ${CMAKE_CURRENT_LIST_DIR}/tomlplusplus.cpp)
target_include_directories(only_shared PRIVATE $<TARGET_PROPERTY:fmt::fmt,INTERFACE_INCLUDE_DIRECTORIES>)
target_compile_options(only_shared PRIVATE -w)  # third-party code
add_library(no_kerberos STATIC EXCLUDE_FROM_ALL ${CMAKE_CURRENT_LIST_DIR}/no_kerberos.cpp)
if(SWARMPERF_STATIC)
  foreach(library fmt::fmt tomlplusplus::tomlplusplus)
    foreach(suffix "" _NONE _RELEASE)
      set_target_properties(${library} PROPERTIES IMPORTED_LOCATION${suffix} ${CMAKE_CURRENT_BINARY_DIR}/libonly_shared.a)
    endforeach()
    add_dependencies(${library} only_shared)
  endforeach()
  add_link_options(-static -Wl,--gc-sections)  # --gc-sections removes 0.5 MB of unused functions
  # The linker warns that SQLite could load extensions, and that glob() could look up a user. We use neither feature. The option
  # that silences these warnings would hide errors, too.
endif()
