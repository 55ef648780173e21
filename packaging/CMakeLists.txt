# What `cmake --install` copies. Components: tool, dev. Everything finds its parts relative to itself, so that an
# installation can be moved.
set(program_folder libexec/swarmperf)
if(with_tool)
  install(TARGETS swarmperf swarmperf-control RUNTIME DESTINATION ${program_folder} COMPONENT tool)
  if(TARGET swarmperf-launch)
    install(TARGETS swarmperf-launch RUNTIME DESTINATION ${program_folder} COMPONENT tool)
    install(TARGETS swarmperf-clock swarmperf-heap swarmperf-sweep swarmperf-allocations LIBRARY DESTINATION ${program_folder} COMPONENT tool)
  endif()
  install(DIRECTORY ${PROJECT_BINARY_DIR}/swarmperf-control-node DESTINATION ${program_folder} COMPONENT tool)
  if(SWARMPERF_BUNDLE_LIBRARIES)
    install(DIRECTORY ${PROJECT_BINARY_DIR}/swarmperf-libraries DESTINATION ${program_folder} COMPONENT tool)
  endif()
  configure_file(swarmperf.sh ${CMAKE_CURRENT_BINARY_DIR}/swarmperf @ONLY)
  install(PROGRAMS ${CMAKE_CURRENT_BINARY_DIR}/swarmperf DESTINATION bin COMPONENT tool)
  install(FILES ${PROJECT_SOURCE_DIR}/LICENSE DESTINATION share/doc/swarmperf COMPONENT tool RENAME copyright)
  install(FILES ${PROJECT_SOURCE_DIR}/ci/agents/SKILL.md DESTINATION share/swarmperf/skills/swarmperf COMPONENT tool)
  # Of the libraries that are linked in.
  require_npm_package(uplot uplot)
  install(FILES ${uplot}/LICENSE DESTINATION share/doc/swarmperf/libraries COMPONENT tool RENAME uplot)
  foreach(package libfmt-dev libtomlplusplus-dev libsqlite3-dev libsqlitecpp-dev libxxhash-dev zlib1g-dev nlohmann-json3-dev
                  libcli11-dev libpugixml-dev libdw-dev libelf-dev liblzma-dev libbz2-dev libzstd-dev libutf8proc-dev
                  libutfcpp-dev libarchive-dev libevent-dev nettle-dev libpq-dev libssl-dev libc6-dev libgcc-12-dev)
    if(SWARMPERF_STATIC AND EXISTS /usr/share/doc/${package}/copyright)
      install(FILES /usr/share/doc/${package}/copyright DESTINATION share/doc/swarmperf/libraries COMPONENT tool RENAME ${package})
    endif()
  endforeach()
  # The program writes its own manual and completions.
  install(CODE "set(program_folder ${program_folder})\n" COMPONENT tool)
  install(SCRIPT written_by_program.cmake COMPONENT tool)

  # Of `report --figures`, for those who have Python with matplotlib.
  install(FILES ${PROJECT_SOURCE_DIR}/reports/figures.py DESTINATION share/swarmperf/reports COMPONENT tool)
endif()

# Samples: the program of samples/show_gate.sh, and two executables for `swarmperf ab`.
add_executable(sample_words EXCLUDE_FROM_ALL samples/words.cpp)
foreach(sample before after)
  add_executable(sample_${sample} EXCLUDE_FROM_ALL samples/two_builds.cpp)
  target_link_libraries(sample_${sample} PRIVATE bench_plain)
endforeach()
target_compile_definitions(sample_after PRIVATE SAMPLE_IS_SLOWER)

get_property(components GLOBAL PROPERTY swarmperf_components)
list(REMOVE_DUPLICATES components)
set(folder lib/cmake/swarmperf)
foreach(component ${components})
  install(EXPORT swarmperf-${component} NAMESPACE swarmperf:: DESTINATION ${folder} COMPONENT dev)
endforeach()
install(FILES ${PROJECT_SOURCE_DIR}/LICENSE DESTINATION share/doc/libswarmperf-dev COMPONENT dev RENAME copyright)
include(CMakePackageConfigHelpers)
write_basic_package_version_file(${CMAKE_CURRENT_BINARY_DIR}/swarmperfConfigVersion.cmake COMPATIBILITY AnyNewerVersion)
install(FILES swarmperfConfig.cmake ${CMAKE_CURRENT_BINARY_DIR}/swarmperfConfigVersion.cmake DESTINATION ${folder} COMPONENT dev)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS headers.txt)
file(STRINGS headers.txt headers REGEX "^[^#]")
foreach(header ${headers})
  cmake_path(GET header PARENT_PATH header_folder)
  install(FILES ${PROJECT_SOURCE_DIR}/${header} DESTINATION include/swarmperf/${header_folder} COMPONENT dev)
endforeach()

include(pack.cmake)
