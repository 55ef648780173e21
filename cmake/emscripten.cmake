# The toolchain of the preset "wasm". It uses the Emscripten on PATH, or else that of EMSDK.
find_program(SWARMPERF_EM_CONFIG em-config PATHS $ENV{EMSDK}/upstream/emscripten NO_CMAKE_FIND_ROOT_PATH)
list(APPEND CMAKE_TRY_COMPILE_PLATFORM_VARIABLES SWARMPERF_EM_CONFIG SWARMPERF_EMSCRIPTEN_ROOT)
if(NOT SWARMPERF_EM_CONFIG)
  message(FATAL_ERROR "Emscripten is missing. Run scripts/setup, put emcc on PATH, or set EMSDK to the folder of its SDK")
endif()
if(NOT SWARMPERF_EMSCRIPTEN_ROOT)
  execute_process(COMMAND ${SWARMPERF_EM_CONFIG} EMSCRIPTEN_ROOT OUTPUT_VARIABLE root OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  set(SWARMPERF_EMSCRIPTEN_ROOT ${root} CACHE INTERNAL "")
endif()

# A distribution installs the linker's JavaScript libraries beside Emscripten, where only its own Node looks for them.
cmake_path(REPLACE_FILENAME SWARMPERF_EMSCRIPTEN_ROOT nodejs OUTPUT_VARIABLE node_libraries)
if(EXISTS ${node_libraries}/acorn)
  set(ENV{NODE_PATH} ${node_libraries})
  set(CMAKE_CXX_LINKER_LAUNCHER env NODE_PATH=${node_libraries})
endif()

include(${SWARMPERF_EMSCRIPTEN_ROOT}/cmake/Modules/Platform/Emscripten.cmake)
