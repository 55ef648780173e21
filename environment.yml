# The newest supported tools and libraries. scripts/setup creates this environment if the system's tools are too old, or it can't use apt.
# conda-forge has no Chromium, NATS or pmccabe, so the benchmarks and tests that need them are left out, unless the system has them.
name: swarmperf
channels:
  - conda-forge
  - nodefaults
dependencies:
  # compilers and build tools
  - binutils=2
  - ccache=4
  - cmake=4.4
  - gcc=16
  - gxx=16
  - lld=21
  - make=4
  - ninja=1
  - pkg-config=0.29
  - sysroot_linux-64=2.34
  # libraries of the harness
  - cli11=2
  - elfutils=0.194
  - fmt=12
  - libarchive=3
  - libevent=2
  - libpq=18
  - libutf8proc=2
  - nlohmann_json=3
  - pugixml=1
  - sqlitecpp=3
  - tomlplusplus=3
  - utfcpp=4
  - xxhash=0.8
  - zlib=1
  # libraries of the runtime
  - asio=1
  - benchmark=1
  - cpp-httplib=0.43
  - libcurl=8
  - libsodium=1
  - lz4-c=1
  - nettle=3
  - xsimd=14
  # WebAssembly
  - emscripten=4
  - nodejs=26
  # the kernels' competitors
  - eigen=5
  - openblas=0.3
  # tests
  - clang-format-14=14.0.6
  - curl=8
  - gmock=1
  - gtest=1
  - libjemalloc=5
  - procps-ng=4
  - python=3.15
  - rsync=3
  - shellcheck=0.11
  - valgrind=3
  - xz=5
