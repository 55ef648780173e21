// The NEON build compiles the same sources as the SSE4 build, with SIMDe implementing each SSE function in NEON. This
// header enables the SSE names, and defines the macros by which xsimd detects SSE. The intrinsics headers that xsimd
// then includes are empty (see kernels/CMakeLists.txt).
#pragma once

#include <cmath>
#include <cstdint>

#define SIMDE_ENABLE_NATIVE_ALIASES
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wconversion"
#pragma GCC diagnostic ignored "-Wpedantic"
#pragma GCC diagnostic ignored "-Wshadow"
#include <simde/x86/sse4.2.h>

// NOLINTBEGIN(bugprone-reserved-identifier): these are the compiler's names for SSE.
// SIMDe's macros for the functions below accept neither parameter packs nor types that convert to a register, and xsimd
// passes both.
#undef _mm_setr_ps
#undef _mm_setr_pd
static inline __m128 _mm_setr_ps(float a, float b, float c, float d) { return simde_mm_setr_ps(a, b, c, d); }
static inline __m128d _mm_setr_pd(double a, double b) { return simde_mm_setr_pd(a, b); }
#define KERNEL_SHIFT(name) \
  static inline __m128i kernel_##name(__m128i x, int count) { return simde_mm_##name(x, count); }
KERNEL_SHIFT(slli_epi16)
KERNEL_SHIFT(slli_epi32)
KERNEL_SHIFT(slli_epi64)
KERNEL_SHIFT(srli_epi16)
KERNEL_SHIFT(srli_epi32)
KERNEL_SHIFT(srli_epi64)
KERNEL_SHIFT(srai_epi16)
KERNEL_SHIFT(srai_epi32)
#undef KERNEL_SHIFT
#undef _mm_slli_epi16
#undef _mm_slli_epi32
#undef _mm_slli_epi64
#undef _mm_srli_epi16
#undef _mm_srli_epi32
#undef _mm_srli_epi64
#undef _mm_srai_epi16
#undef _mm_srai_epi32
#define _mm_slli_epi16 kernel_slli_epi16
#define _mm_slli_epi32 kernel_slli_epi32
#define _mm_slli_epi64 kernel_slli_epi64
#define _mm_srli_epi16 kernel_srli_epi16
#define _mm_srli_epi32 kernel_srli_epi32
#define _mm_srli_epi64 kernel_srli_epi64
#define _mm_srai_epi16 kernel_srai_epi16
#define _mm_srai_epi32 kernel_srai_epi32
#pragma GCC diagnostic pop

#define __SSE__ 1
#define __SSE2__ 1
#define __SSE3__ 1
#define __SSSE3__ 1
#define __SSE4_1__ 1
#define __SSE4_2__ 1
// NOLINTEND(bugprone-reserved-identifier)
