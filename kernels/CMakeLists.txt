# kernels: every x.simd.cpp becomes one object per row of isa/isa.cmake, all in one library; isa/isa.cpp picks the row
# that runs.
# The objects are always optimised, in every build type: at -O0 the inline functions of one instruction set's object
# are emitted, and the linker may keep them for all (isa/isa_symbols.py holds us to it).
set(generated ${CMAKE_CURRENT_BINARY_DIR}/generated)
set(isa_names)
set(isa_rows "")
set(isa_rows_with "")
set(isa_needs "")

macro(kernel_isa name)
  cmake_parse_arguments(row "" "ARCH" "FLAGS" ${ARGN})
  list(APPEND isa_names ${name})
  set(isa_flags_${name} ${row_FLAGS})
  set(isa_arch_${name} ${row_ARCH})
  set(condition true)
  if(NOT EMSCRIPTEN)
    foreach(flag ${row_FLAGS})
      string(REGEX REPLACE "^-m" "" feature ${flag})
      string(APPEND condition " && __builtin_cpu_supports(\"${feature}\")")
    endforeach()
  endif()
  string(APPEND isa_rows " X(${name})")
  string(APPEND isa_rows_with " X(${name}, argument)")
  string(APPEND isa_needs "#define KERNEL_ISA_RUNS_HERE_${name} (${condition})\n")
endmacro()
include(isa/isa.cmake)
file(CONFIGURE OUTPUT ${generated}/kernels/isa/isa_table.h @ONLY CONTENT
"// Generated from kernels/isa/isa.cmake.
#pragma once
#define KERNEL_ISAS(X)@isa_rows@
#define KERNEL_ISAS_WITH(X, argument)@isa_rows_with@
@isa_needs@")

role_sources(sources lib ${CMAKE_CURRENT_SOURCE_DIR})
file(GLOB_RECURSE simd_sources CONFIGURE_DEPENDS *.simd.cpp)
if(NOT EMSCRIPTEN)
  list(REMOVE_ITEM sources ${base_of_agents})
endif()
add_library(swarmperf_kernels STATIC ${sources})
target_include_directories(swarmperf_kernels PUBLIC $<BUILD_INTERFACE:${generated}>)
if(NOT EMSCRIPTEN)
  find_package(Threads REQUIRED)
  target_link_libraries(swarmperf_kernels PUBLIC swarmperf_agents_base Threads::Threads)
  precompile_standard_headers(swarmperf_agents_base swarmperf_kernels)
endif()
target_compile_options(swarmperf_kernels PRIVATE -fno-exceptions -fno-rtti)

set(optimised -ffp-contract=off -fno-exceptions -fno-rtti -fno-math-errno -fno-trapping-math)
# With a sanitizer's checks, -O3 takes many minutes for one file.
if(CMAKE_CXX_FLAGS MATCHES "-fsanitize=")
  list(PREPEND optimised -O1 -g1)
else()
  list(PREPEND optimised -O3)
endif()
# The lane "scalar" must stay scalar: it is what the vectors are measured against.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  list(APPEND optimised -Wno-maybe-uninitialized -Wno-uninitialized)  # g++ 12 raises them inside its own AVX-512 intrinsics
  # Loops that clear or copy must not become calls of the C library's, which is vectors.
  set(one_lane -fno-tree-vectorize -fno-tree-slp-vectorize -fno-tree-loop-distribute-patterns)
else()
  set(one_lane -fno-vectorize -fno-slp-vectorize)
endif()
require_headers(XSIMD_INCLUDE_DIR xsimd xsimd/xsimd.hpp)
file(STRINGS ${XSIMD_INCLUDE_DIR}/xsimd/config/xsimd_config.hpp xsimd_version REGEX "^#define XSIMD_VERSION_(MAJOR|MINOR) ")
string(REGEX REPLACE "[^0-9]+([0-9]+)[^0-9]+([0-9]+)" "\\1.\\2" xsimd_version "${xsimd_version}")
require_version(xsimd ${xsimd_version})
set(xsimd_folder ${XSIMD_INCLUDE_DIR})
if(EMSCRIPTEN)
  # em++ must not see the host's system headers: a folder with nothing but a link to xsimd.
  file(MAKE_DIRECTORY ${generated}/door)
  file(CREATE_LINK ${XSIMD_INCLUDE_DIR}/xsimd ${generated}/door/xsimd SYMBOLIC)
  set(xsimd_folder ${generated}/door)
elseif(neon IN_LIST isa_names)
  require_headers(SIMDE_INCLUDE_DIR SIMDe simde/x86/sse4.2.h)
  # xsimd includes them for SSE, which isa/sse_on_neon.h has defined already.
  foreach(header xmm emm pmm tmm smm nmm)
    file(CONFIGURE OUTPUT ${generated}/sse/${header}intrin.h CONTENT "")
  endforeach()
  set(xsimd_folder ${generated}/sse ${SIMDE_INCLUDE_DIR} ${XSIMD_INCLUDE_DIR})
endif()

foreach(isa ${isa_names})
  add_library(kernels_${isa} OBJECT ${simd_sources})
  target_include_directories(kernels_${isa} PRIVATE ${generated})
  target_compile_definitions(kernels_${isa} PRIVATE KERNEL_ISA=${isa} KERNEL_PASS_${isa})
  target_compile_options(kernels_${isa} PRIVATE ${optimised} ${isa_flags_${isa}})
  if(isa_arch_${isa})
    target_compile_definitions(kernels_${isa} PRIVATE "KERNEL_ARCH=${isa_arch_${isa}}")
  else()
    # Integers wrap around as they do in a vector, for example in the exponent of a NaN.
    target_compile_options(kernels_${isa} PRIVATE ${one_lane} -fwrapv)
  endif()
  target_include_directories(kernels_${isa} SYSTEM PRIVATE ${xsimd_folder})
  target_sources(swarmperf_kernels PRIVATE $<TARGET_OBJECTS:kernels_${isa}>)
endforeach()

if(NOT EMSCRIPTEN)
  installed_library(training swarmperf_kernels)
  if(PROJECT_IS_TOP_LEVEL)
    install(FILES ${generated}/kernels/isa/isa_table.h DESTINATION include/swarmperf/kernels/isa COMPONENT dev)
  endif()
endif()
if(with_tests AND NOT EMSCRIPTEN)
  require_package(Eigen3 NO_MODULE)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  role_tests(kernels_tests ${CMAKE_CURRENT_SOURCE_DIR} swarmperf_kernels Eigen3::Eigen)
  target_compile_options(kernels_tests PRIVATE "$<$<CONFIG:Release>:-O1;-g0>")  # Their reference loops are too slow without.
  foreach(isa ${isa_names})
    # The header that is compiled beforehand is an object to CMake, and none to nm.
    add_test(NAME kernels.isa_symbols.${isa}
             COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/isa/isa_symbols.py ${CMAKE_NM} ${isa}
                     "$<FILTER:$<TARGET_OBJECTS:kernels_${isa}>,EXCLUDE,[.]gch$>" COMMAND_EXPAND_LISTS)
  endforeach()
endif()
