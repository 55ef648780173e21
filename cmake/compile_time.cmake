# Shortens the builds of the runtime and its benchmarks, without changing the instructions of measured code.

# Most sources spend a second or two on the standard library's headers, so g++ precompiles those.
# The list has no header of this project: ccache would hand one clone's copy of it to another clone.
set(standard_headers algorithm array atomic bit chrono cmath condition_variable coroutine deque filesystem fstream functional map memory
                     mutex numeric optional random set span sstream string thread unordered_map vector)
list(TRANSFORM standard_headers REPLACE ".+" "<\\0>")

# precompile_standard_headers(<owner> <targets...>): the targets use the header that `owner` compiles, so they need its options for
# exceptions and run-time types. Presets without batches don't precompile, so that they show a missing #include.
function(precompile_standard_headers owner)
  if(NOT SWARMPERF_UNITY OR NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    return()
  endif()
  foreach(target ${ARGN})
    if(target STREQUAL owner)
      target_precompile_headers(${target} PRIVATE ${standard_headers})
    else()
      target_precompile_headers(${target} REUSE_FROM ${owner})
    endif()
    target_compile_options(${target} PRIVATE --param=ggc-min-heapsize=600000)  # unity.cmake has the reason.
    # The library turns these false alarms off by pragmas, which g++ forgets in a precompiled header (GCC bug 64117).
    target_compile_options(${target} PRIVATE -Wno-stringop-overflow -Wno-stringop-overread -Wno-array-bounds)
  endforeach()
endfunction()

# g++ only uses a precompiled header if the source has the same target options, and -O2 turns these two on.
set(light_optimisation $<$<CONFIG:Release>:-O1>)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  list(APPEND light_optimisation $<$<CONFIG:Release>:-munroll-only-small-loops> $<$<CONFIG:Release>:-mvzeroupper>)
endif()

# lightly_optimised(<sources...>): for JSON and HTTP code that no benchmark calls. -O3 would take twice as long to compile it.
function(lightly_optimised)
  set_property(SOURCE ${ARGN} APPEND PROPERTY COMPILE_OPTIONS ${light_optimisation})
endfunction()
