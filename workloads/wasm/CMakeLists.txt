# The suite for Node: suite.wasm, the modules that the wasm benchmarks load, and the JavaScript beside them, in one folder
# that can be moved. Modules are reactors without generated JavaScript:
# the host in harness/bench/node gives them the few system calls they need.
# Linked without Binaryen's optimiser, and then only made smaller: its passes that propagate constants and move values to
# where they are used put every constant back into the loop that it was taken out of. V8 11 moves it out again; newer ones
# keep a module's order and make it anew in each round, which cost tanh and sigmoid an eighth of their time (Chromium 156).
set(wasm_link -O1 --no-entry -sSTANDALONE_WASM -sALLOW_MEMORY_GROWTH=1 -sMAXIMUM_MEMORY=2GB)
# Emscripten's own Binaryen is the one that knows its compiler's instructions.
execute_process(COMMAND ${SWARMPERF_EM_CONFIG} BINARYEN_ROOT OUTPUT_VARIABLE binaryen OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
find_program(WASM_OPT wasm-opt HINTS ${binaryen}/bin NO_CMAKE_FIND_ROOT_PATH REQUIRED)
# These are the features that the compilers use. With --all-features, a new Binaryen would add some that engines refuse.
set(wasm_features simd relaxed-simd bulk-memory sign-ext mutable-globals nontrapping-float-to-int multivalue reference-types)
list(TRANSFORM wasm_features PREPEND --enable-)
set(wasm_opt ${WASM_OPT} ${wasm_features} --optimize-level=3 --duplicate-function-elimination --inlining --dce
             --remove-unused-names --remove-unused-brs --merge-blocks --vacuum --optimize-instructions --coalesce-locals
             --reorder-locals --vacuum --duplicate-function-elimination --reorder-functions)

# An engine without SIMD rejects a module that holds any, so each module is linked a second time as <name>_scalar. There
# the vector variants of the kernels are compiled without SIMD; being given directly, they replace the library's.
file(GLOB_RECURSE simd_sources CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/kernels/*.simd.cpp)
add_library(kernels_without_simd OBJECT ${simd_sources})
target_include_directories(kernels_without_simd PRIVATE $<TARGET_PROPERTY:swarmperf_kernels,INTERFACE_INCLUDE_DIRECTORIES>)
target_compile_definitions(kernels_without_simd PRIVATE KERNEL_ISA=simd128 KERNEL_PASS_simd128)
target_compile_options(kernels_without_simd PRIVATE -O3 -fwrapv -ffp-contract=off -fno-exceptions -fno-rtti)

# The same with relaxed SIMD, which fuses a multiplication and an addition, as <name>_relaxed: for an engine that has it.
# clang 14 writes that instruction by the number it had in a draft; relaxed_opcodes.mjs gives it the one of the standard.
add_library(kernels_relaxed OBJECT ${simd_sources})
target_include_directories(kernels_relaxed PRIVATE $<TARGET_PROPERTY:swarmperf_kernels,INTERFACE_INCLUDE_DIRECTORIES>)
target_include_directories(kernels_relaxed SYSTEM PRIVATE ${CMAKE_BINARY_DIR}/kernels/generated/door)
target_compile_definitions(kernels_relaxed PRIVATE $<TARGET_PROPERTY:kernels_simd128,COMPILE_DEFINITIONS>)
target_compile_options(kernels_relaxed PRIVATE $<TARGET_PROPERTY:kernels_simd128,COMPILE_OPTIONS> -mrelaxed-simd)

# A module that JavaScript loads has vectors or none, and its engine was asked first. The tables of its kernels name one
# variant alone, so that the scalar code, a fifth of the bytes, is not in it. The suite measures both.
add_library(kernel_tables OBJECT ${simd_sources})
target_include_directories(kernel_tables PRIVATE $<TARGET_PROPERTY:swarmperf_kernels,INTERFACE_INCLUDE_DIRECTORIES>)
target_compile_definitions(kernel_tables PRIVATE KERNEL_ISA=scalar KERNEL_PASS_scalar KERNEL_ONLY=simd128)
target_compile_options(kernel_tables PRIVATE -O1 -fno-exceptions -fno-rtti)

# wasm_module(<name> <library> <link options...>): <build>/<name>.wasm
function(wasm_module name library)
  add_executable(${name})
  set_target_properties(${name} PROPERTIES SUFFIX .wasm)
  target_link_libraries(${name} PRIVATE ${library})
  target_link_options(${name} PRIVATE ${wasm_link} ${ARGN})
  set(keep_names)
  if("--profiling-funcs" IN_LIST ARGN)
    set(keep_names --debuginfo)
  endif()
  add_custom_command(TARGET ${name} POST_BUILD VERBATIM
                     COMMAND ${wasm_opt} ${keep_names} $<TARGET_FILE:${name}> -o $<TARGET_FILE:${name}>)
endfunction()

# wasm_modules(<name> <library> <link options...>): <build>/<name>.wasm, <name>_scalar.wasm, <name>_relaxed.wasm
function(wasm_modules name library)
  foreach(target ${name} ${name}_scalar ${name}_relaxed)
    wasm_module(${target} ${library} ${ARGN})
  endforeach()
  target_sources(${name}_scalar PRIVATE $<TARGET_OBJECTS:kernels_without_simd>)
  target_sources(${name}_relaxed PRIVATE $<TARGET_OBJECTS:kernels_relaxed>)
  target_link_options(${name}_relaxed PRIVATE -mrelaxed-simd)
  if(NOT name IN_LIST unfused)
    add_custom_command(TARGET ${name}_relaxed POST_BUILD VERBATIM
                       COMMAND node ${CMAKE_SOURCE_DIR}/workloads/wasm/relaxed_opcodes.mjs $<TARGET_FILE:${name}_relaxed>)
  endif()
endfunction()

role_sources(kernel_benches bench ${CMAKE_SOURCE_DIR}/kernels)
role_sources(workload_benches bench ${CMAKE_SOURCE_DIR}/workloads)
add_library(suite_parts OBJECT ${CMAKE_SOURCE_DIR}/workloads/wasm_main.cpp
            ${CMAKE_SOURCE_DIR}/harness/bench/wasm_host.cpp ${kernel_benches} ${workload_benches})
target_link_libraries(suite_parts PUBLIC swarmperf_bench swarmperf_workloads swarmperf_kernels)
set(watched_calls malloc free calloc realloc memalign aligned_alloc posix_memalign)  # wasm_host.cpp finds the peak of a call with them.
list(TRANSFORM watched_calls PREPEND -Wl,--wrap=)
# The suite keeps its function names, so that a slowdown gets its cause. Newer versions of Emscripten would only give it 64 KB of stack.
wasm_modules(suite suite_parts -sINITIAL_MEMORY=32MB -sTOTAL_STACK=5MB --profiling-funcs ${watched_calls})

# What a program that uses the runtime in JavaScript loads: one module per x.wasm.cpp. An x.plain.wasm.cpp calls no kernels,
# so one variant of it is all; the kernels of an x.unfused.wasm.cpp multiply and add nothing. The target `modules` builds them.
set(module_link -sMALLOC=emmalloc -sINITIAL_MEMORY=4MB -sTOTAL_STACK=256KB -sEXPORTED_FUNCTIONS=_malloc,_free)
file(GLOB modules CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/workloads/runtime/js/*.wasm.cpp)
add_custom_target(modules)
set(module_targets)
foreach(source ${modules})
  get_filename_component(name ${source} NAME_WE)
  add_library(${name}_parts OBJECT ${source})
  target_link_libraries(${name}_parts PUBLIC swarmperf_workloads swarmperf_kernels)
  set(built ${name})
  set(unfused)
  if(source MATCHES "\\.unfused\\.wasm\\.cpp$")
    set(unfused ${name})
  endif()
  set(link ${module_link})
  if(name STREQUAL coordination)  # Every program loads it, and its network takes less than 1 MB.
    list(TRANSFORM link REPLACE "MEMORY=4MB" "MEMORY=1536KB")
  endif()
  if(source MATCHES "\\.plain\\.wasm\\.cpp$")
    wasm_module(${name} ${name}_parts ${link})
    target_sources(${name} PRIVATE $<TARGET_OBJECTS:kernels_without_simd>)  # memcpy() is a kernel, too
  else()
    wasm_modules(${name} ${name}_parts ${link})
    list(APPEND built ${name}_scalar ${name}_relaxed)
  endif()
  set_target_properties(${built} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/modules)
  foreach(module ${built})
    target_sources(${module} PRIVATE $<TARGET_OBJECTS:kernel_tables>)
  endforeach()
  add_dependencies(modules ${built})
  list(APPEND module_targets ${built})
endforeach()

# JavaScript is copied, so that the folder needs nothing of the source tree. Benchmarks keep their paths: these are
# what the declaration calls their source. Benchmarks are found by folder, so one that is gone from the tree must not
# stay: a change of the tree configures again and copies everything anew.
file(REMOVE_RECURSE ${CMAKE_BINARY_DIR}/node ${CMAKE_BINARY_DIR}/benchmarks)
set(copies)
function(copy_to target source)
  add_custom_command(OUTPUT ${CMAKE_BINARY_DIR}/${target} DEPENDS ${source}
                     COMMAND ${CMAKE_COMMAND} -E copy ${source} ${CMAKE_BINARY_DIR}/${target})
  set(copies ${copies} ${CMAKE_BINARY_DIR}/${target} PARENT_SCOPE)
endfunction()
file(GLOB host CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/harness/bench/node/*.mjs)
list(FILTER host EXCLUDE REGEX "(\\.test|suite)\\.mjs$")
foreach(source ${host})
  get_filename_component(name ${source} NAME)
  copy_to(node/${name} ${source})
endforeach()
copy_to(suite.mjs ${CMAKE_SOURCE_DIR}/harness/bench/node/suite.mjs)
copy_to(browser.mjs ${CMAKE_SOURCE_DIR}/harness/bench/node/browser_suite.mjs)
file(GLOB_RECURSE benchmarks CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/workloads/*.mjs)
list(FILTER benchmarks EXCLUDE REGEX "\\.test\\.mjs$|/(peers|example|fixture)/")
foreach(source ${benchmarks})
  file(RELATIVE_PATH path ${CMAKE_SOURCE_DIR} ${source})
  copy_to(benchmarks/${path} ${source})
endforeach()
add_custom_target(suite_scripts ALL DEPENDS ${copies})

# Benchmarks and tests use the npm package as its users do: packed, and installed by npm. They import it as "#swarmperf".
file(GLOB package_sources CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/workloads/runtime/js/*.mjs ${CMAKE_SOURCE_DIR}/workloads/runtime/js/*.d.ts
     ${CMAKE_SOURCE_DIR}/packaging/*.mjs ${CMAKE_SOURCE_DIR}/package*.json)
list(FILTER package_sources EXCLUDE REGEX "\\.test\\.mjs$")
set(install_script ${CMAKE_CURRENT_SOURCE_DIR}/install_package.sh)
set(installed_marker ${CMAKE_BINARY_DIR}/benchmarks/node_modules/.installed)
add_custom_command(OUTPUT ${installed_marker} DEPENDS ${install_script} ${package_sources} ${module_targets} VERBATIM
                   COMMAND ${install_script} ${CMAKE_BINARY_DIR} COMMENT "Packing and installing the npm package")
add_custom_target(installed_package ALL DEPENDS ${installed_marker})
