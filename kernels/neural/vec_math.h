// Pieces that elementwise kernels share: a loop with a padded tail, and the split of an exponent into a power of two
// and a small rest. Like vec.h it belongs to one pass.
#pragma once

#include "kernels/isa/vec.h"

namespace kernels::KERNEL_ISA {
namespace {

// What map() reads: whole vectors, and the last `count` elements, which fill a part of one.
struct Values {
  const float* x;
  KERNEL_INLINE vec<float> whole(size i) const { return load(x + i); }
  KERNEL_INLINE vec<float> part(size i, size count) const { return load_some(x + i, count); }
};

// How many vectors map() gives a function that computes much, so that one's waiting is another's work.
#if defined(KERNEL_PASS_simd128)
constexpr size vectors_together = 3;
#elif defined(__AVX512F__)
constexpr size vectors_together = 5;  // with more, tanh has too few registers
#else
constexpr size vectors_together = lanes < float >> 1 ? 4 : 2;
#endif

// y[i] = f(input[i]); y may be what is read. f gets an array of vectors and changes them in place. What fills the
// last vector is up to input.part.
template <size together, class Input, class F>
KERNEL_INLINE void map(Input input, float* y, size n, F f) {
  constexpr size step = lanes<float>;
  size i = 0;
  for (; i + together * step <= n; i += together * step) {
    vec<float> v[together];
    KERNEL_UNROLL for (size k = 0; k < together; ++k) v[k] = input.whole(i + k * step);
    f(v);
    KERNEL_UNROLL for (size k = 0; k < together; ++k) store(y + i + k * step, v[k]);
  }
  vec<float> last[1];
  for (; i + step <= n; i += step) {
    last[0] = input.whole(i);
    f(last);
    store(y + i, last[0]);
  }
  if (i == n) return;
  last[0] = input.part(i, n - i);
  f(last);
  store_some(y + i, last[0], n - i);
}

// Each step is done for all vectors before the next one, so that the processor has other work within reach while it
// waits for a result.
#define KERNEL_EACH KERNEL_UNROLL for (size k = 0; k < count; ++k)

template <size count>
KERNEL_INLINE void relu_of(vec<float> (&x)[count]) {
  KERNEL_EACH x[k] = max(vec<float>(0.0f), x[k]);
}

#ifndef __AVX512F__

// Adding 1.5 * 2^23 rounds to an integer, which then stands in the low bits. A conversion is slow on some platforms.
constexpr float rounding_shift = 12582912.0f;

// Splits x into n ln 2 + r with |r| <= ln 2 / 2, and leaves r in x. Adding `exponent` to the bits of a float multiplies
// it by 2^n. ln 2 is subtracted in two parts, the first short enough for n * part to be exact.
template <size count>
KERNEL_INLINE void split_by_ln2(vec<float> (&x)[count], vec<std::int32_t> (&exponent)[count]) {
  vec<float> n[count];
  KERNEL_EACH n[k] = fma(x[k], constant(1.44269504f), constant(rounding_shift));
  KERNEL_EACH exponent[k] = shift_left<23>(bits(n[k]));
  KERNEL_EACH n[k] = n[k] - constant(rounding_shift);
  KERNEL_EACH x[k] = fma(n[k], constant(-0.693359375f), x[k]);
  KERNEL_EACH x[k] = fma(n[k], constant(2.12194440e-4f), x[k]);
}

// exp(x) for x <= 0, 0 below -104, within 1.5 units in the last place; NaN stays NaN. A factor of 2^64 keeps a denormal
// result exact until it is taken out again.
template <size count>
KERNEL_INLINE void exp_of_negative(vec<float> (&x)[count]) {
  vec<std::int32_t> exponent[count];
  vec<float> q[count];
  KERNEL_EACH x[k] = max(constant(-104.0f), x[k]);
  split_by_ln2(x, exponent);
  // exp(r) = 1 + r + r^2 q(r) is a minimax fit, 4e-9 off.
#ifdef __FMA__
  KERNEL_EACH q[k] = fma(fma(constant(0.001381388f), x[k], constant(0.008369064f)), x[k], constant(0.041668423f));
  KERNEL_EACH q[k] = fma(fma(q[k], x[k], constant(0.16666518f)), x[k], constant(0.49999994f));
#else  // Pairs of terms (Estrin) take one more multiplication, and two thirds of the wait.
  KERNEL_EACH q[k] =
      fma(x[k] * x[k], constant(0.001381388f), fma(x[k], constant(0.008369064f), constant(0.041668423f)));
  KERNEL_EACH q[k] = fma(x[k] * x[k], q[k], fma(x[k], constant(0.16666518f), constant(0.49999994f)));
#endif
  KERNEL_EACH {
    const vec<float> scale = from_bits(exponent[k] + bits(constant(0x1p64f)));
    x[k] = fma(fma(q[k], x[k], constant(1.0f)), x[k] * scale, scale) * constant(0x1p-64f);
  }
}

// Sigmoid and tanh divide anyway, so they use a fraction: exp(2h) = (c + h) / (c - h) with c = h coth h. That takes
// only three terms, c = 1 + coth_2 h^2 + coth_4 h^4, a minimax fit that is 2e-9 off for |h| <= ln 2 / 4.
constexpr float coth_2 = 0.33333251f, coth_4 = -0.022133860f;

// With x = n ln 2 + 2h and e = 2^n (c + h), the result is e / (e - h + c). All terms are multiplied by 2^32, so that e
// is a normal number even if the result is not. Unlike 0.5 + 0.5 tanh(x / 2), this is accurate in the left tail.
template <size count>
KERNEL_INLINE void sigmoid_of(vec<float> (&x)[count]) {
  constexpr float scale = 0x1p32f;
  vec<std::int32_t> exponent[count];
  vec<float> c[count], e[count];
  // Below -104 the result rounds to 0, from 17 on to 1. min and max return their second operand for NaN.
  KERNEL_EACH x[k] = min(constant(43.0f), max(constant(-104.0f), x[k]));
  split_by_ln2(x, exponent);
  KERNEL_EACH c[k] = x[k] * x[k];
  KERNEL_EACH x[k] = x[k] * constant(scale / 2);
  KERNEL_EACH c[k] = fma(fma(c[k], constant(scale / 16 * coth_4), constant(scale / 4 * coth_2)), c[k], constant(scale));
  KERNEL_EACH e[k] = from_bits(bits(c[k] + x[k]) + exponent[k]);
  KERNEL_EACH x[k] = e[k] / (e[k] - x[k] + c[k]);
}

// With |x| = n ln 2 / 2 + h and u = (2^n - 1) / 2 * (c + h), tanh |x| = (u + h) / (u + c). Near zero u is 0, so no
// digits cancel. One part of ln 2 is enough, because tanh is flat where n is large.
template <size count>
KERNEL_INLINE void tanh_of(vec<float> (&x)[count]) {
  constexpr float shift = rounding_shift + 126;  // The low bits become the exponent of 2^n / 2.
  vec<float> h[count], n[count], c[count];
  // From 9.02 on the result rounds to 1. min returns its second operand for NaN.
  KERNEL_EACH h[k] = min(constant(10.0f), abs(x[k]));
  KERNEL_EACH n[k] = fma(h[k], constant(2.88539008f), constant(shift));
  KERNEL_EACH h[k] = fma(n[k] - constant(shift), constant(-0.34657359f), h[k]);
  KERNEL_EACH n[k] = from_bits(shift_left<23>(bits(n[k]))) - constant(0.5f);
  KERNEL_EACH c[k] = h[k] * h[k];
  KERNEL_EACH c[k] = fma(fma(c[k], constant(coth_4), constant(coth_2)), c[k], constant(1.0f));
  KERNEL_EACH h[k] = fma(n[k], c[k] + h[k], h[k]) / fma(n[k], c[k] + h[k], c[k]);
  KERNEL_EACH x[k] = from_bits(bits(h[k]) | (bits(x[k]) & bits(constant(-0.0f))));
}

#endif

}  // namespace
}  // namespace kernels::KERNEL_ISA

#ifdef __AVX512F__
#include "kernels/neural/vec_math_avx512.h"
#endif
