# One library of the engine, one executable of the command line, one of the tests.
include(${PROJECT_SOURCE_DIR}/cmake/embed.cmake)
require_package(nlohmann_json)
require_package(fmt)
require_package(tomlplusplus)
require_package(SQLiteCpp)
find_package(Threads REQUIRED)
include(${PROJECT_SOURCE_DIR}/packaging/static/replace.cmake)

set(modules support model stats text process store source binary config git gate layouts builds pairing runs targets trend versions impact profile
            compare bisect optimise record validate)
set(sources)
foreach(module ${modules})
  role_sources(found lib ${CMAKE_CURRENT_SOURCE_DIR}/${module})
  list(APPEND sources ${found})
endforeach()
list(FILTER sources EXCLUDE REGEX "/process/clocks/fair_clock/")  # a library of its own, for other people's programs
list(FILTER sources EXCLUDE REGEX "/store/shared/")      # another, so that programs with the engine need no PostgreSQL

# A language's subfolder decides the library: init/ is part of `setup`, adapters/ and formats/ of `formats`, and the rest of `harness`.
role_sources(language_sources lib ${CMAKE_CURRENT_SOURCE_DIR}/languages)
set(language_setup)
set(language_formats)
foreach(source ${language_sources})
  if(source MATCHES "/languages/[a-z]+/init/[^/]+$")
    list(APPEND language_setup ${source})
  elseif(source MATCHES "/languages/[a-z]+/(adapters|formats)/[^/]+$")
    list(APPEND language_formats ${source})
  else()
    list(APPEND sources ${source})
  endif()
endforeach()
add_library(harness STATIC engine.cpp ${sources})
target_link_libraries(harness PUBLIC nlohmann_json::nlohmann_json fmt::fmt SQLiteCpp tomlplusplus::tomlplusplus Threads::Threads)
link_system_libraries(harness archive sqlite3 xxhash dw elf utf8proc z)
require_headers(UTFCPP_INCLUDE_DIR utfcpp utf8.h)
include_directories(SYSTEM ${UTFCPP_INCLUDE_DIR})
if(SWARMPERF_STATIC)
  target_link_libraries(harness INTERFACE "$<BUILD_INTERFACE:${decompressors}>")
endif()
target_compile_definitions(harness PUBLIC SWARMPERF_VERSION="${PROJECT_VERSION}")

# Somebody waits for a build without tests or in batches: what most files read is compiled once, which saves a second of
# each. In daily work each file reads for itself, and so one that forgets an include does not compile.
set(read_by_most)
if(SWARMPERF_UNITY OR NOT with_tests)
  set(read_by_most <nlohmann/json.hpp> <fmt/format.h> <algorithm> <chrono> <filesystem> <fstream> <functional> <map> <random> <sstream>
                   <fmt/ranges.h> <set> <span> <thread> <harness/process/suite.h> <harness/support/common_templates.h>)
  target_precompile_headers(harness PRIVATE ${read_by_most})
endif()
set_source_files_properties(support/common_templates.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
# The search for steps spends its time in loops that need vector instructions, which batches with -O1 don't get.
set_source_files_properties(trend/levels.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS $<$<CONFIG:Release>:-O3>)

# store/schema/*.sql are the one place where the schema is written; the executable carries their texts, in order.
file(GLOB schema_files CONFIGURE_DEPENDS store/schema/*.sql)
list(SORT schema_files COMPARE NATURAL)
file_literals(texts "@text@," ${schema_files})
embed(harness harness/store/schema.h harness "const char* const texts[] = {${texts}}; const std::span<const char* const> schemas = texts;")
# It reads files of other tools, by `formats`, which programs with the engine don't link.
set_source_files_properties(runs/stored_run.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
cmake_language(DEFER CALL unity harness)

# So are the files that are added to Go's package "testing", and to JMH.
set(go_files own_time_linux own_partner_linux own_elsewhere own_rounds own_order own_heap own_allocations own_thread_check
    own_listing own_stack own_retention own_handles own_unawaited)
list(TRANSFORM go_files REPLACE ".+" "languages/go/overlay/\\0.go")
file_literals(texts "{@name@, @text@}," ${go_files})
embed(harness harness/languages/go/overlay/sources.h harness "decltype(go_clock_sources) go_clock_sources = {{${texts}}};")

file_literals(texts "{@name@, @text@}," languages/java/hooks/Hook.java languages/java/hooks/Request.java languages/java/hooks/WarmUp.java
              languages/java/hooks/HandleCounter.java)
embed(harness harness/languages/java/hooks/sources.h harness "decltype(java_hook_sources) java_hook_sources = {{${texts}}};")

# And the modules that are loaded into suites of JavaScript and Python, as node_hook_sources and python_hook_sources.
foreach(language node python)
  string(REPLACE node javascript hook_folder languages/${language}/hooks)
  file(GLOB hooks CONFIGURE_DEPENDS ${hook_folder}/*.mjs ${hook_folder}/swarmperf_*.py)
  list(FILTER hooks EXCLUDE REGEX "\\.test\\.mjs$")
  file_literals(texts "{@name@, @text@}," ${hooks})
  embed(harness harness/${hook_folder}/sources.h harness "constexpr std::pair<const char*, std::string_view> ${language}_texts[] = {${texts}};
        decltype(${language}_hook_sources) ${language}_hook_sources = ${language}_texts;")
endforeach()

installed_library(harness harness)
if(NOT with_tool)
  return()
endif()

require_package(CLI11)
require_package(pugixml)
# Formats and commands announce themselves, so their objects go into the executables whole.
role_sources(formats lib ${CMAKE_CURRENT_SOURCE_DIR}/formats)
add_library(formats OBJECT ${formats} ${language_formats})
target_link_libraries(formats PUBLIC harness $<IF:$<TARGET_EXISTS:pugixml::static>,pugixml::static,pugixml::pugixml>)

if(read_by_most)
  target_precompile_headers(formats REUSE_FROM harness)  # its options are the same
endif()
cmake_language(DEFER CALL unity formats)
# So do the kinds of projects that `init` knows.
role_sources(setup_sources lib ${CMAKE_CURRENT_SOURCE_DIR}/init)
role_sources(discovery_sources lib ${CMAKE_CURRENT_SOURCE_DIR}/discovery)
add_library(setup OBJECT ${setup_sources} ${discovery_sources} ${language_setup})
target_link_libraries(setup PUBLIC harness)
target_compile_options(setup PRIVATE ${light_optimisation})  # it waits for builds
if(read_by_most)
  target_precompile_headers(setup REUSE_FROM harness)
endif()
cmake_language(DEFER CALL unity setup)
# A team's results on a server.
role_sources(shared lib ${CMAKE_CURRENT_SOURCE_DIR}/store/shared)
add_library(shared_store STATIC ${shared})
target_link_libraries(shared_store PUBLIC harness)
set_source_files_properties(store/shared/server.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # it alone sees PostgreSQL's headers
cmake_language(DEFER CALL unity shared_store)
find_path(POSTGRESQL_HEADERS libpq-fe.h PATH_SUFFIXES postgresql)
if(SWARMPERF_STATIC)
  include(${PROJECT_SOURCE_DIR}/packaging/static/postgresql.cmake)
else()
  find_library(POSTGRESQL_LIBRARY pq)
endif()
if(POSTGRESQL_HEADERS AND POSTGRESQL_LIBRARY)
  set_source_files_properties(
    store/shared/server.cpp PROPERTIES INCLUDE_DIRECTORIES ${POSTGRESQL_HEADERS}
    COMPILE_DEFINITIONS "SWARMPERF_WITH_POSTGRESQL;$<$<BOOL:${SWARMPERF_STATIC}>:SWARMPERF_WITHOUT_SHARED_LIBRARIES>")
  target_link_libraries(shared_store PRIVATE ${POSTGRESQL_LIBRARY})
elseif(NOT SWARMPERF_STATIC)
  message(STATUS "No databases on a server, because libpq is missing")
endif()

# What people look at: screens of the terminal, and the page of the report.
role_sources(screen_sources lib ${CMAKE_CURRENT_SOURCE_DIR}/screens)
role_sources(page_sources lib ${CMAKE_CURRENT_SOURCE_DIR}/report)
add_library(screens STATIC ${screen_sources} ${page_sources})
target_link_libraries(screens PUBLIC harness)
link_system_libraries(screens event)
cmake_language(DEFER CALL unity screens)

role_sources(commands lib ${CMAKE_CURRENT_SOURCE_DIR}/cli)
add_executable(swarmperf cli/main.cpp ${commands})
target_link_libraries(swarmperf PRIVATE screens setup formats harness shared_store CLI11::CLI11)
# Both only join what the library does.
foreach(target screens swarmperf)
  target_compile_options(${target} PRIVATE ${light_optimisation})
  if(read_by_most)
    target_precompile_headers(${target} REUSE_FROM harness)
  endif()
endforeach()

# Where `init` lets a CI get swarmperf from: the releases that this build becomes one of, or else the clone's origin.
set(SWARMPERF_RELEASES "" CACHE STRING "address of the folder of releases; {version} stands for the version")
# Of the one file that reads it: clones share the cached objects of all others.
set_source_files_properties(init/releases.cpp PROPERTIES COMPILE_DEFINITIONS "SWARMPERF_RELEASES=\"${SWARMPERF_RELEASES}\"")

set(built_from_file ${CMAKE_CURRENT_BINARY_DIR}/built_from.cpp)
add_custom_target(built_from BYPRODUCTS ${built_from_file} COMMAND ${CMAKE_COMMAND} -D SOURCE=${PROJECT_SOURCE_DIR} -D FILE=${built_from_file}
                  -P ${PROJECT_SOURCE_DIR}/cmake/built_from.cmake VERBATIM)
target_sources(setup PRIVATE ${built_from_file})
add_dependencies(setup built_from)

# So are the jobs of ci/ that `init` writes.
set(jobs pull_request comment gitlab history gitlab_history sources/pull_request sources/gitlab)
set(job_constants pull_request_workflow comment_workflow gitlab_job history_workflow gitlab_history_jobs pull_request_sources gitlab_sources)
set(job_code "")
foreach(job constant IN ZIP_LISTS jobs job_constants)
  file_literals(text @text@ ../ci/${job}.yml)
  string(APPEND job_code "const char* const ${constant} = ${text};")
endforeach()
embed(setup harness/init/workflow.h setup "${job_code}")
file_literals(text @text@ ../ci/agents/SKILL.md)
embed(setup harness/init/agent_skill.h setup "const char* const agent_skill = ${text};")

# And docs/findings.md of what `explain` prints.
file_literals(text @text@ ../docs/findings.md)
embed(swarmperf harness/cli/codes.h cli "const char* const findings_page = ${text};")

# And the page of `watch`, with its script inside.
read_tracked(page_script report/live/page.mjs)
file_literals(text @text@ report/live/page.html)
string(CONFIGURE "${text}" text @ONLY)
embed(screens harness/report/live/page.h live "const char* const page = ${text};")

# And that of the report, with all its styles and scripts.
require_npm_package(uplot uplot)
require_npm_package(esbuild esbuild)
set(app ${CMAKE_CURRENT_SOURCE_DIR}/report/app)
file(GLOB app_modules CONFIGURE_DEPENDS ${app}/*.js)
# The banner and the footer turn the bundle into a string literal.
add_custom_command(OUTPUT report_script.inc DEPENDS ${app_modules} ${uplot}/package.json ${esbuild}/package.json VERBATIM
                   COMMAND ${esbuild}/bin/esbuild ${app}/main.js --bundle --minify --format=esm --log-level=warning
                           "--banner:js=R\"embedded(" "--footer:js=)embedded\"" --outfile=report_script.inc)
target_sources(screens PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/report_script.inc)
file_literals(uplot_license [["/*!\n" @text@ "*/\n"]] ${uplot}/LICENSE)
file_literals(app_html @text@ ${app}/page.html)
file_literals(app_css @text@ ${uplot}/dist/uPlot.min.css ${app}/charts.css ${app}/style.css)
embed(screens harness/report/html.h page "const Assets assets = {${app_html}, ${app_css}, ${uplot_license}#include \"report_script.inc\"\n};")
cmake_language(DEFER CALL unity swarmperf)

# What is measured is started by this, which stands beside whoever measures. It has no library, that of C included, and so
# is for two processors; without it memory is not told.
if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|aarch64)$")
  add_executable(swarmperf-launch process/starting/launch/main.cpp process/clocks/fair_clock/line.cpp)
  set(launch_options -nostdlib -static -fno-sanitize=all)
  target_compile_options(swarmperf-launch PRIVATE -O2 -ffreestanding -fno-stack-protector -fno-exceptions ${launch_options})
  target_link_options(swarmperf-launch PRIVATE ${launch_options})
  add_dependencies(swarmperf swarmperf-launch)

  # These libraries are loaded into suites: the clock of programs that share a core, the one that moves the heap, and the counter of
  # allocations. They name no library either, so that they fit every C library.
  file(GLOB clock_sources CONFIGURE_DEPENDS process/clocks/fair_clock/*.cpp)
  list(FILTER clock_sources EXCLUDE REGEX "\\.test\\.cpp$")
  add_library(swarmperf-clock MODULE ${clock_sources})
  add_library(swarmperf-heap MODULE process/memory/heap_offset/main.cpp)
  add_library(swarmperf-sweep MODULE process/clocks/sweep_barrier/main.cpp)
  add_library(swarmperf-allocations MODULE process/memory/allocation_log/main.cpp)
  foreach(library swarmperf-clock swarmperf-heap swarmperf-sweep swarmperf-allocations)
    set_target_properties(${library} PROPERTIES PREFIX "" CXX_VISIBILITY_PRESET hidden LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
    target_compile_options(${library} PRIVATE -O2 -fno-exceptions -fno-rtti -fno-threadsafe-statics -fno-stack-protector
                                              -ftls-model=initial-exec -nostdlib -fno-sanitize=all)
    # In place of all others: packages link what is a program statically.
    set_target_properties(${library} PROPERTIES LINK_OPTIONS "-nostdlib;-fno-sanitize=all;-Wl,-z,lazy")
    add_dependencies(swarmperf ${library})
  endforeach()
endif()

# The control suite stands beside swarmperf: a session without it says so.
add_executable(swarmperf-control compare/control/main.cpp)
target_link_libraries(swarmperf-control PRIVATE swarmperf_bench_plain Threads::Threads)
add_dependencies(swarmperf swarmperf-control)

# The libraries travel with the program, so it keeps working if it's installed, or copied to a machine that lacks them.
option(SWARMPERF_BUNDLE_LIBRARIES "Copy the program's shared libraries into a folder beside it" OFF)
set_target_properties(swarmperf swarmperf-control PROPERTIES INSTALL_RPATH_USE_LINK_PATH ON)
if(SWARMPERF_BUNDLE_LIBRARIES)
  foreach(program swarmperf swarmperf-control)
    # Unlike RUNPATH, the older RPATH also applies to the libraries that other libraries need.
    target_link_options(${program} PRIVATE LINKER:--disable-new-dtags)
    set_target_properties(${program} PROPERTIES BUILD_RPATH $ORIGIN/swarmperf-libraries INSTALL_RPATH $ORIGIN/swarmperf-libraries)
  endforeach()
  add_custom_command(TARGET swarmperf POST_BUILD VERBATIM
                     COMMAND ${CMAKE_COMMAND} -D PROGRAM=$<TARGET_FILE:swarmperf> -D FOLDER=${PROJECT_BINARY_DIR}/swarmperf-libraries
                             -P ${PROJECT_SOURCE_DIR}/cmake/copy_libraries.cmake)
endif()

# Its part for Node: the host of our suites under Node, and the benchmarks.
file(GLOB node_host CONFIGURE_DEPENDS bench/node/*.mjs)
list(FILTER node_host EXCLUDE REGEX "\\.test\\.mjs$|/browser")
foreach(source ${node_host} ${CMAKE_CURRENT_SOURCE_DIR}/compare/control/node/control.bench.mjs)
  get_filename_component(name ${source} NAME)
  set(place node/${name})
  if(name STREQUAL "suite.mjs")
    set(place suite.mjs)
  elseif(name MATCHES "bench\\.mjs$")
    set(place benchmarks/${name})
  endif()
  configure_file(${source} ${PROJECT_BINARY_DIR}/swarmperf-control-node/${place} COPYONLY)
endforeach()

# What draws figures for papers is found beside the program, or where an installation has it.
file(CREATE_LINK ${PROJECT_SOURCE_DIR}/reports ${PROJECT_BINARY_DIR}/reports SYMBOLIC)

if(NOT with_tests)
  return()
endif()

require_package(benchmark)
role_tests(harness_tests ${CMAKE_CURRENT_SOURCE_DIR} screens setup formats harness shared_store swarmperf_bench)
target_precompile_headers(harness_tests PRIVATE ${read_by_most})
unoptimised(harness_tests)

# What the tests of impact/ compare: two sources, compiled with one edit at a time, as refs are built.
set(edited_objects)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")  # Its guesses of virtual calls would let more benchmarks reach an edit.
  set(no_guessed_calls -fno-devirtualize-speculatively)
endif()
foreach(edited edited:10 registered:6)
  string(REPLACE ":" ";" edited ${edited})
  list(GET edited 0 source)
  list(GET edited 1 last_edit)
  foreach(edit RANGE ${last_edit})
    set(object ${CMAKE_CURRENT_BINARY_DIR}/${source}-${edit}.o)
    add_custom_command(OUTPUT ${object} DEPENDS impact/fixture/${source}.cpp
      COMMAND ${CMAKE_CXX_COMPILER} -std=c++23 -O2 ${no_guessed_calls} -ffunction-sections -fdata-sections -DEDIT=${edit} -c
              ${CMAKE_CURRENT_SOURCE_DIR}/impact/fixture/${source}.cpp -o ${object})
    list(APPEND edited_objects ${object})
  endforeach()
endforeach()
add_custom_target(edited_objects DEPENDS ${edited_objects})
add_dependencies(harness_tests edited_objects)
add_executable(same_code EXCLUDE_FROM_ALL impact/main.cpp)  # shows what the comparison of machine code finds
target_link_libraries(same_code PRIVATE harness)

# The example of the manual: the engine in a program of 30 lines.
add_executable(compare_example ${CMAKE_SOURCE_DIR}/docs/examples/compare.cpp)
target_link_libraries(compare_example PRIVATE harness)
add_dependencies(compare_example swarmperf-control)
unoptimised(compare_example)

# What the tests measure: a stranger's executable, and where everything is.
add_executable(stranger e2e/stranger/bench.cpp)
target_link_libraries(stranger PRIVATE benchmark::benchmark)
target_compile_options(stranger PRIVATE -Wno-conversion)
foreach(name odd_names habits)
  add_executable(${name} e2e/stranger/${name}.cpp)
  target_link_libraries(${name} PRIVATE benchmark::benchmark)
endforeach()
add_executable(clock_probe process/clocks/fair_clock/fixture/probe.cpp)
target_compile_options(clock_probe PRIVATE -fno-sanitize=all)
target_link_options(clock_probe PRIVATE -fno-sanitize=all)
foreach(name waits_first old_versions cannot_wait libjvm)
  add_library(${name} SHARED process/clocks/fair_clock/fixture/${name}.cpp)
  set_target_properties(${name} PROPERTIES PREFIX "" LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
  target_compile_options(${name} PRIVATE -fno-sanitize=all)
  target_link_options(${name} PRIVATE -fno-sanitize=all)
endforeach()
target_link_options(old_versions PRIVATE
                    -Wl,--version-script=${CMAKE_CURRENT_SOURCE_DIR}/process/clocks/fair_clock/fixture/old_versions.map)
add_executable(odd_suite e2e/odd_suite/main.cpp)
target_link_libraries(odd_suite PRIVATE swarmperf_bench)
add_executable(scripted_times e2e/scripted_times/main.cpp)
target_compile_options(scripted_times PRIVATE -fno-sanitize=all)
target_link_options(scripted_times PRIVATE -static -fno-sanitize=all)  # it starts in a fraction of the time
# Of the files that read them alone, for the same reason as above.
set_source_files_properties(impact/reachability.test.cpp binary/trapped_copy.test.cpp binary/symbols.test.cpp
                            process/protocol/conformance.test.cpp process/clocks/shared_core.test.cpp process/clocks/fair_clock/clock.test.cpp
                            formats/adapters/adapters.test.cpp formats/adapters/adapter_requests.test.cpp
                            screens/golden.test.cpp PROPERTIES
  COMPILE_DEFINITIONS "SWARMPERF_BINARIES=\"${CMAKE_BINARY_DIR}\";SWARMPERF_SOURCES=\"${CMAKE_SOURCE_DIR}\"")
add_dependencies(harness_tests stranger odd_names habits odd_suite scripted_times swarmperf-control clock_probe
                 waits_first old_versions cannot_wait libjvm)
if(TARGET swarmperf-clock)
  add_dependencies(harness_tests swarmperf-launch swarmperf-allocations swarmperf-clock swarmperf-heap swarmperf-sweep)
endif()
