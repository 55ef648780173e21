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
    // This has to come last: clang moves no constant() out of the loop past it, and Chromium then makes each anew in
    // every round.
    keep_as_only_counter(i);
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

// Keeps the steps in that order in WebAssembly. Otherwise clang finishes one vector before it begins the next, and
// Chromium, unlike Node 20, runs them as they're written. A constant() only leaves a loop if it comes before this.
KERNEL_INLINE vec<float> in_order(vec<float> x) {
#if defined(__wasm_simd128__) && KERNEL_HIDES_VECTORS
  vec<float>::register_type value = x;
  asm volatile("" : "+r"(value));
  return value;
#else
  return x;
#endif
}

// f for each vector of an array, one after the other.
template <size count, class F>
KERNEL_INLINE void each(vec<float> (&v)[count], F f) {
  KERNEL_UNROLL for (size k = 0; k < count; ++k) v[k] = f(v[k]);
}

template <size count>
KERNEL_INLINE void relu_of(vec<float> (&x)[count]) {
  each(x, [](vec<float> one) KERNEL_INLINE_LAMBDA { return max(vec<float>(0.0f), one); });
}

// times * x = n * ln 2 + rest with |rest| <= ln 2 / 2, and scale = 2^(n + bias).
struct Split {
  vec<float> rest, scale;
};

// Adding 1.5 * 2^23 rounds to an integer, which then stands in the low bits: no conversion, which is slow in places.
// Valid for |n + bias| <= 126. ln 2 is subtracted in two parts, the first short enough for n * part to be exact.
template <int bias, int times = 1>
KERNEL_INLINE Split split_by_ln2(vec<float> x) {
  static_assert(times == 1 || times == 2);
  const vec<float> shift = constant(12582912.0f + float(bias));
  const vec<float> shifted = fma(x, constant(float(times) * 1.44269504f), shift);
  const vec<float> n = shifted - shift;
  const vec<float> rest = fma(n, constant(2.12194440e-4f), fma(n, constant(-0.693359375f), times == 1 ? x : x + x));
  return {rest, from_bits(shift_left<23>(bits(shifted)) + bits(constant(1.0f)))};
}

// Whether one instruction multiplies and adds.
#ifdef __FMA__
constexpr bool fuses = true;
#else
constexpr bool fuses = false;
#endif

// a + b r + c r^2 + d r^3 + e r^4: one after the other (Horner) where fma is one instruction, else in pairs (Estrin), a
// multiplication more and two thirds of the wait.
KERNEL_INLINE vec<float> polynomial(vec<float> r, float a, float b, float c, float d, float e) {
  if constexpr (fuses) {
    return fma(fma(fma(fma(constant(e), r, constant(d)), r, constant(c)), r, constant(b)), r, constant(a));
  }
  const vec<float> square = r * r;
  const vec<float> low = fma(constant(b), r, constant(a)), high = fma(constant(d), r, constant(c));
  return fma(fma(constant(e), square, high), square, low);
}

// exp(z) * 2^64 for z in [-104, 0]: the factor keeps a result that is denormal exact until it is taken out again.
KERNEL_INLINE vec<float> exp_scaled(vec<float> z) {
  const vec<float> one = constant(1.0f);
  const Split s = split_by_ln2<64>(z);
  const vec<float> r = s.rest;
  // exp(r) = 1 + r + r^2 q(r): minimax fit on |r| <= ln 2 / 2, 4e-9 off.
  const vec<float> q = polynomial(r, 0.49999994f, 0.16666518f, 0.041668423f, 0.008369064f, 0.001381388f);
  return fma(fma(q, r, one), r * s.scale, s.scale);
}

#ifndef __AVX512F__

// exp(x) for x <= 0, 0 below -104, within 1.5 units in the last place; NaN stays NaN.
KERNEL_INLINE vec<float> exp_of_negative(vec<float> x) {
  return exp_scaled(max(constant(-104.0f), x)) * constant(0x1p-64f);
}

template <size count>
KERNEL_INLINE void exp_of_negative(vec<float> (&x)[count]) {
  each(x, [](vec<float> one) KERNEL_INLINE_LAMBDA { return exp_of_negative(one); });
}

// Sigmoid and tanh divide anyway, so they use a fraction: exp(2h) = (c + h) / (c - h) with c = h coth h. That takes
// only three terms, c = 1 + coth_2 h^2 + coth_4 h^4, a minimax fit that is 2e-9 off for |h| <= ln 2 / 4.
constexpr float coth_2 = 0.33333251f, coth_4 = -0.022133860f;
constexpr float rounding_shift = 12582912.0f;  // See split_by_ln2().

// With x = n ln 2 + 2h and e = 2^n (c + h), the result is e / (e - h + c). All terms are multiplied by 2^32, so that e
// is a normal number even if the result is not. Unlike 0.5 + 0.5 tanh(x / 2), this is accurate in the left tail.
template <size count>
KERNEL_INLINE void sigmoid_of(vec<float> (&x)[count]) {
  constexpr float scale = 0x1p32f;
  vec<std::int32_t> exponent[count];
  vec<float> n[count], c[count], e[count];
  // Below -104 the result rounds to 0, from 17 on to 1. min and max return their second operand for NaN.
  const vec<float> lowest = constant(-104.0f), highest = constant(43.0f), shift = constant(rounding_shift);
  const vec<float> log2_e = constant(1.44269504f), ln2_high = constant(-0.693359375f),
                   ln2_low = constant(2.12194440e-4f);
  const vec<float> half = constant(scale / 2), term_0 = constant(scale), term_2 = constant(scale / 4 * coth_2);
  const vec<float> term_4 = constant(scale / 16 * coth_4);
  KERNEL_EACH x[k] = in_order(min(highest, max(lowest, x[k])));
  KERNEL_EACH n[k] = in_order(fma(x[k], log2_e, shift));
  KERNEL_EACH exponent[k] = shift_left<23>(bits(n[k]));
  KERNEL_EACH n[k] = in_order(n[k] - shift);
  KERNEL_EACH x[k] = in_order(fma(n[k], ln2_high, x[k]));
  KERNEL_EACH x[k] = in_order(fma(n[k], ln2_low, x[k]));
  KERNEL_EACH c[k] = in_order(x[k] * x[k]);
  KERNEL_EACH x[k] = x[k] * half;
  KERNEL_EACH e[k] = in_order(fma(c[k], term_4, term_2));
  KERNEL_EACH c[k] = in_order(fma(e[k], c[k], term_0));
  KERNEL_EACH e[k] = in_order(from_bits(bits(c[k] + x[k]) + exponent[k]));
  KERNEL_EACH x[k] = e[k] / (e[k] - x[k] + c[k]);
}

// With |x| = n ln 2 / 2 + h and u = (2^n - 1) / 2 * (c + h), tanh |x| = (u + h) / (u + c). Near zero u is 0, so no
// digits cancel. One part of ln 2 is enough, because tanh is flat where n is large.
template <size count>
KERNEL_INLINE void tanh_of(vec<float> (&x)[count]) {
  vec<float> h[count], n[count], c[count], sum[count];
  // From 9.02 on the result rounds to 1. min returns its second operand for NaN.
  const vec<float> highest = constant(10.0f), two_log2_e = constant(2.88539008f), half_ln2 = constant(-0.34657359f);
  const vec<float> shift = constant(rounding_shift + 126);  // The low bits become the exponent of 2^n / 2.
  const vec<float> half = constant(0.5f), sign = constant(-0.0f);
  const vec<float> term_0 = constant(1.0f), term_2 = constant(coth_2), term_4 = constant(coth_4);
  KERNEL_EACH h[k] = in_order(min(highest, abs(x[k])));
  KERNEL_EACH n[k] = in_order(fma(h[k], two_log2_e, shift));
  KERNEL_EACH h[k] = in_order(fma(n[k] - shift, half_ln2, h[k]));
  KERNEL_EACH n[k] = in_order(from_bits(shift_left<23>(bits(n[k]))) - half);
  KERNEL_EACH c[k] = in_order(h[k] * h[k]);
  KERNEL_EACH sum[k] = in_order(fma(c[k], term_4, term_2));
  KERNEL_EACH c[k] = in_order(fma(sum[k], c[k], term_0));
  KERNEL_EACH sum[k] = in_order(c[k] + h[k]);
  KERNEL_EACH h[k] = in_order(fma(n[k], sum[k], h[k]) / fma(n[k], sum[k], c[k]));
  KERNEL_EACH x[k] = from_bits(bits(h[k]) | (bits(x[k]) & bits(sign)));
}

KERNEL_INLINE vec<float> sigmoid_of(vec<float> x) {
  vec<float> one[] = {x};
  sigmoid_of(one);
  return one[0];
}
KERNEL_INLINE vec<float> tanh_of(vec<float> x) {
  vec<float> one[] = {x};
  tanh_of(one);
  return one[0];
}

#endif

}  // namespace
}  // namespace kernels::KERNEL_ISA

#ifdef __AVX512F__
#include "kernels/neural/vec_math_avx512.h"
#endif
