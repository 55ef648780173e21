# Compiles for 64-bit ARM on another machine, and runs the tests under QEMU; scripts/cross makes the folder of Debian's
# libraries that SWARMPERF_SYSROOT names.
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
# Debian's g++ for ARM is too old for our coroutines, but clang needs its linker and libraries.
set(CMAKE_CXX_COMPILER clang++-22)
set(CMAKE_CXX_COMPILER_TARGET aarch64-linux-gnu)
set(CMAKE_TRY_COMPILE_PLATFORM_VARIABLES SWARMPERF_SYSROOT)
set(CMAKE_SYSROOT ${SWARMPERF_SYSROOT})
set(CMAKE_FIND_ROOT_PATH ${SWARMPERF_SYSROOT})
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
set(CMAKE_CROSSCOMPILING_EMULATOR qemu-aarch64 -L ${SWARMPERF_SYSROOT})
set(ENV{PKG_CONFIG_SYSROOT_DIR} ${SWARMPERF_SYSROOT})
set(ENV{PKG_CONFIG_LIBDIR} ${SWARMPERF_SYSROOT}/usr/lib/aarch64-linux-gnu/pkgconfig:${SWARMPERF_SYSROOT}/usr/share/pkgconfig)
