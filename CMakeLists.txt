# One tree, three kinds of build: native, sanitized, and WebAssembly (CMakePresets.json).
cmake_minimum_required(VERSION 4.4)
project(swarmperf VERSION 1.0.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # We have none, and the scan would preprocess each source once more.
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()

# A project that takes this one in gets the library to declare benchmarks with, and names what else it wants.
set(default_parts all)
if(NOT PROJECT_IS_TOP_LEVEL)
  set(default_parts bench)
endif()
set(SWARMPERF_PARTS ${default_parts} CACHE STRING
    "what to build: all, or of these a list: tool (the program), agents, bench, harness, runtime, training (libraries), suites (our benchmarks)")
include(cmake/parts.cmake)
include(cmake/dependencies.cmake)
include(packaging/static/prefer.cmake)  # It has to choose the archives before any folder looks for a library.

find_program(CCACHE ccache)
if(CCACHE)
  # Clones share what they compiled, so the compiler is given paths relative to the build; and headers that are made
  # beforehand do not keep a file out of the cache. What a file includes is learnt while it is compiled, not by
  # preprocessing it before. The locale is ignored, because Python sets one for the builds that it starts where the shell has none.
  set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1 CCACHE_DEPEND=1
                                  CCACHE_SLOPPINESS=locale,pch_defines,time_macros,include_file_mtime,include_file_ctime ${CCACHE})
  file(RELATIVE_PATH source_from_build ${PROJECT_BINARY_DIR} ${PROJECT_SOURCE_DIR})
  add_compile_options(-ffile-prefix-map=${source_from_build}=)
endif()

add_compile_options(-Wall -Wextra -Wpedantic -Wconversion -Wshadow)
if(PROJECT_IS_TOP_LEVEL)  # what warns a project that takes this one in is not its fault
  # A build folder that CI began stays strict.
  option(SWARMPERF_STRICT "A warning is an error" OFF)
  # Packages and the program alone are for users, whose compilers may give false alarms. The tests compile the same sources strictly.
  if(DEFINED ENV{CI} AND NOT SWARMPERF_STATIC AND NOT SWARMPERF_PARTS STREQUAL "tool")
    set(SWARMPERF_STRICT ON CACHE BOOL "A warning is an error" FORCE)
  endif()
  if(SWARMPERF_STRICT)
    list(PREPEND CMAKE_CXX_COMPILER_LAUNCHER ${PROJECT_SOURCE_DIR}/cmake/fail_on_warning.sh)
  endif()
endif()
# Source locations in the suite's declaration, and equal binaries from different folders.
add_compile_options(-ffile-prefix-map=${PROJECT_SOURCE_DIR}/=)
include_directories(${PROJECT_SOURCE_DIR})

# A file's role is the suffix before .cpp; a folder's CMakeLists.txt only calls this.
include(cmake/roles.cmake)
include(cmake/unity.cmake)
include(cmake/compile_time.cmake)
include(cmake/installed_library.cmake)

if(with_tests AND NOT EMSCRIPTEN)
  enable_testing()
  find_package(GTest)
  if(NOT TARGET GTest::gmock)
    message(FATAL_ERROR "The tests need GoogleTest and GoogleMock. Run scripts/setup, or install them and add their folder to CMAKE_PREFIX_PATH")
  endif()
  include(GoogleTest)
endif()
# Measured code is aligned, so that an edit doesn't move other functions within their cache lines.
set(flags_of_measured)
if(PROJECT_IS_TOP_LEVEL AND NOT EMSCRIPTEN)
  set(flags_of_measured -falign-functions=64 -ffunction-sections -fdata-sections)
  # A gate needs line tables to name a cause. The scripts' builds have them too, so that the gate finds their objects in ccache.
  if(CMAKE_BUILD_TYPE STREQUAL "Release" AND (with_suites OR SWARMPERF_PARTS STREQUAL "tool"))
    list(APPEND flags_of_measured -g1)
  endif()
endif()
add_compile_options(${flags_of_measured})
if(with_bench OR with_harness OR with_runtime)
  add_subdirectory(harness/bench)
endif()
# Of the kernels, all that agents need.
set(base_of_agents isa/check.cpp memory/cold_files.cpp memory/gaps.cpp memory/pool.cpp memory/tiers.cpp)
list(TRANSFORM base_of_agents PREPEND ${PROJECT_SOURCE_DIR}/kernels/)
if((with_agents OR with_training) AND NOT EMSCRIPTEN)
  add_subdirectory(workloads/runtime)
endif()
if(with_training)
  add_subdirectory(kernels)
endif()
if(with_runtime)
  add_subdirectory(workloads)
endif()
if(with_harness AND NOT EMSCRIPTEN)
  get_directory_property(of_tool COMPILE_OPTIONS)
  list(REMOVE_ITEM of_tool ${flags_of_measured})
  set_directory_properties(PROPERTIES COMPILE_OPTIONS "${of_tool}")
  add_subdirectory(harness)
endif()
if(PROJECT_IS_TOP_LEVEL AND NOT EMSCRIPTEN)
  add_subdirectory(packaging)
endif()
if(PROJECT_IS_TOP_LEVEL AND with_tool AND with_suites AND NOT EMSCRIPTEN)
  # scripts/bench runs these programs. Some of them only exist if their libraries were found.
  add_custom_target(bench_programs)
  foreach(program swarmperf suite suite_models peer_eigen peer_openblas)
    if(TARGET ${program})
      add_dependencies(bench_programs ${program})
    endif()
  endforeach()
  if(with_tests)  # scripts/test starts the end-to-end tests once these exist. The few that need a suite of ours wait for the whole build.
    add_custom_target(e2e_programs)
    add_dependencies(e2e_programs swarmperf compare_example habits odd_names odd_suite scripted_times stranger)
  endif()
endif()
