# What programs with agents link, without kernels and benchmarks: swarmperf::agents, and beside it what needs a library
# more. Each of those is left out where its library is missing. swarmperf::training needs only kernels and the scheduler.
find_package(Threads REQUIRED)
role_sources(scheduler_sources lib ${CMAKE_CURRENT_SOURCE_DIR}/scheduler)
add_library(swarmperf_agents_base STATIC ${base_of_agents} ${scheduler_sources})
target_link_libraries(swarmperf_agents_base PUBLIC Threads::Threads)
target_compile_options(swarmperf_agents_base PRIVATE -fno-exceptions -fno-rtti)
precompile_standard_headers(swarmperf_agents_base swarmperf_agents_base)
installed_library(base swarmperf_agents_base)

if(with_training)  # Campaigns vote and pay, so they're part of swarmperf::runtime.
  add_library(swarmperf_training STATIC ${CMAKE_CURRENT_SOURCE_DIR}/training/federation.cpp ${CMAKE_CURRENT_SOURCE_DIR}/training/images.cpp
              ${CMAKE_CURRENT_SOURCE_DIR}/training/local_trainer.cpp)
  target_link_libraries(swarmperf_training PUBLIC swarmperf_kernels)
  target_compile_options(swarmperf_training PRIVATE -fno-exceptions -fno-rtti)
  precompile_standard_headers(swarmperf_agents_base swarmperf_training)
  installed_library(training swarmperf_training)
endif()
if(NOT with_agents)
  return()
endif()

require_package(nlohmann_json)
set(monitor ${CMAKE_CURRENT_SOURCE_DIR}/monitor)
set(state ${CMAKE_CURRENT_SOURCE_DIR}/state)
role_sources(agent_sources lib ${CMAKE_CURRENT_SOURCE_DIR}/agents)
list(APPEND agent_sources ${monitor}/gauges.cpp ${monitor}/status_file.cpp)
# These neither throw nor look at types.
set(plain_sources ${monitor}/monitor.cpp ${monitor}/alerts/channels.cpp ${monitor}/alerts/rules_file.cpp
    ${CMAKE_CURRENT_SOURCE_DIR}/prompts/cache.cpp ${CMAKE_CURRENT_SOURCE_DIR}/prompts/router.cpp
    ${state}/agent_memory.cpp ${state}/compression.cpp ${state}/sqlite_file.cpp ${state}/step_log.cpp ${state}/store.cpp)
set_source_files_properties(${plain_sources} PROPERTIES COMPILE_OPTIONS "-fno-exceptions;-fno-rtti" SKIP_PRECOMPILE_HEADERS ON)
lightly_optimised(${monitor}/status_file.cpp remote/journal.cpp llm/mcp.cpp llm/mcp_headers.cpp llm/mcp_process.cpp llm/secrets.cpp)

add_library(swarmperf_agents_alone STATIC ${agent_sources} ${plain_sources})
target_link_libraries(swarmperf_agents_alone PUBLIC swarmperf_agents_base PRIVATE $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
link_system_libraries(swarmperf_agents_alone lz4 sqlite3 xxhash)
require_headers(ASIO_INCLUDE_DIR Asio asio/io_context.hpp)
target_include_directories(swarmperf_agents_alone SYSTEM PRIVATE ${ASIO_INCLUDE_DIR})
precompile_standard_headers(swarmperf_agents_alone swarmperf_agents_alone)
# Where there is more of the runtime, this brings it along.
add_library(swarmperf_agents INTERFACE)
target_link_libraries(swarmperf_agents INTERFACE swarmperf_agents_alone)
installed_library(agents swarmperf_agents_alone swarmperf_agents)

# agents_library(<name> <folder> <library>): one that needs a library which may be missing
function(agents_library name folder library)
  set(target swarmperf_${name})
  find_system_library(${library})
  if(NOT TARGET swarmperf_system::${library})
    message(STATUS "swarmperf::${name} is not built: lib${library} is missing")
    return()
  endif()
  role_sources(sources lib ${CMAKE_CURRENT_SOURCE_DIR}/${folder})
  add_library(${target} STATIC ${sources})
  target_link_libraries(${target} PUBLIC swarmperf_agents_alone INTERFACE swarmperf_agents
                        PRIVATE $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
  link_system_libraries(${target} ${library})
  precompile_standard_headers(swarmperf_agents_alone ${target})
  installed_library(agents ${target})
  if(NOT PROJECT_IS_TOP_LEVEL)
    set_target_properties(${target} PROPERTIES EXCLUDE_FROM_ALL ON)  # built when somebody links it
  endif()
endfunction()
agents_library(agents_remote remote nats)
agents_library(agents_llm llm curl)

if(NOT with_tests)
  return()
endif()
# runtime_tests(<target> <folders> <libraries...>)
function(runtime_tests target folders)
  role_tests(${target} "${folders}" ${ARGN} agents)
  unoptimised(${target})
  target_precompile_headers(${target} PRIVATE <nlohmann/json.hpp> <filesystem> <fstream> <future> <random>)
  # In a batch, g++ takes a test for a header, and warns about coroutines that use its private types.
  target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
  # Users' unoptimised builds have no tail calls, so coroutines must work without them.
  target_compile_options(${target} PRIVATE -fno-optimize-sibling-calls)
  target_compile_definitions(${target} PRIVATE "SWARMPERF_SOURCES=\"${PROJECT_SOURCE_DIR}\"")  # for recorded conversations
endfunction()

# The tests of llm/ and remote/ are a program of their own, because the quick tier doesn't wait for these libraries.
set(network_folders)
set(network_libraries)
foreach(name llm remote)
  if(TARGET agents_${name})
    list(APPEND network_folders ${CMAKE_CURRENT_SOURCE_DIR}/${name})
    list(APPEND network_libraries agents_${name})
  endif()
endforeach()
if(network_folders)
  runtime_tests(network_tests "${network_folders}" ${network_libraries} nlohmann_json::nlohmann_json)
endif()
