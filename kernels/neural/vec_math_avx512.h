// Exponentials, sigmoid and tanh where one instruction looks up sixteen values: short polynomials with tables instead
// of long ones.
#pragma once

#include "kernels/neural/exp_table.h"
#include "kernels/neural/tanh_table.h"

namespace kernels::KERNEL_ISA {
namespace {

// table[index mod 16], lane by lane.
KERNEL_INLINE vec<float> lookup(const float (&table)[16], __m512i index) {
  return _mm512_permutexvar_ps(index, _mm512_load_ps(table));
}

// x = sign n ln 2 + s with |s| <= ln 2 / 32: n is a multiple of 1/16, and the low bits of `index` count the sixteenths.
struct Sixteenths {
  vec<float> n, s;
  __m512i index;
};
template <int sign>
KERNEL_INLINE Sixteenths split_by_sixteenths(vec<float> x) {
  const vec<float> shift(786432.0f);  // 1.5 * 2^19: adding it rounds to sixteenths
  const vec<float> shifted = fma(x, vec<float>(sign * 1.44269504f), shift);
  const vec<float> n = shifted - shift;
  return {n, fma(n, vec<float>(sign * 2.12194440e-4f), fma(n, vec<float>(sign * -0.693359375f), x)), bits(shifted)};
}

// exp(x) for x <= 0, 0 below -104, within 1.2 units in the last place; NaN stays NaN.
template <size count>
KERNEL_INLINE void exp_of_negative(vec<float> (&x)[count]) {
  Sixteenths at[count];
  vec<float> power[count], rest[count];
  KERNEL_EACH x[k] = max(vec<float>(-104.0f), x[k]);
  KERNEL_EACH at[k] = split_by_sixteenths<1>(x[k]);
  KERNEL_EACH power[k] = _mm512_scalef_ps(lookup(exp_powers, at[k].index), at[k].n);
  KERNEL_EACH rest[k] = fma(at[k].s, vec<float>(exp_rest[1]), vec<float>(exp_rest[0]));
  KERNEL_EACH rest[k] = fma(at[k].s * rest[k], at[k].s, at[k].s);
  KERNEL_EACH x[k] = fma(rest[k], power[k], power[k]);
}

// 1 / (1 + exp(-x)), both times 2^-64, so that exp(104) is finite and a denormal result is rounded once, by the
// division. exp(-x) is a power of two, a little too great, less the rest that the polynomial gives: see
// fit_exp.py. The rest is taken off the lesser one of 1 and the power, where its rounding costs least.
template <size count>
KERNEL_INLINE void sigmoid_of(vec<float> (&x)[count]) {
  Sixteenths at[count];
  vec<float> power[count], rest[count];
  const vec<float> one(0x1p-64f);
  // Below -104 the result rounds to 0. min and max return their second operand for NaN.
  KERNEL_EACH x[k] = max(vec<float>(-104.0f), x[k]);
  KERNEL_EACH x[k] = min(vec<float>(104.0f), x[k]);
  KERNEL_EACH at[k] = split_by_sixteenths<-1>(x[k]);
  KERNEL_EACH power[k] = _mm512_scalef_ps(lookup(sigmoid_powers, at[k].index), at[k].n);
  KERNEL_EACH rest[k] = fma(vec<float>(sigmoid_rest[3]), at[k].s, vec<float>(sigmoid_rest[2]));
  KERNEL_EACH rest[k] = fma(rest[k], at[k].s, vec<float>(sigmoid_rest[1]));
  KERNEL_EACH rest[k] = fma(rest[k], at[k].s, vec<float>(sigmoid_rest[0]));
  KERNEL_EACH rest[k] = _mm512_fnmadd_ps(rest[k], power[k], min(one, power[k]));
  KERNEL_EACH rest[k] = max(one, power[k]) + rest[k];
  KERNEL_EACH x[k] = one / rest[k];
}

// x times tanh |x| / |x|, by tables: see fit_tanh.py.
template <size count>
KERNEL_INLINE void tanh_of(vec<float> (&x)[count]) {
  __m512i index[count];
  vec<float> t[count], ratio[count];
  // From 9.02 on the result rounds to 1. min and max return their second operand for NaN.
  KERNEL_EACH x[k] = max(vec<float>(-9.02f), x[k]);
  KERNEL_EACH x[k] = min(vec<float>(9.02f), x[k]);
  KERNEL_EACH t[k] = abs(x[k]) + vec<float>(0.625f);
  KERNEL_EACH index[k] = _mm512_srli_epi32(bits(t[k]), 21);
  // Less the middle of its interval.
  KERNEL_EACH t[k] = t[k] - vec<float>(_mm512_castsi512_ps(_mm512_ternarylogic_epi32(
                                bits(t[k]), _mm512_set1_epi32(-1 << 21), _mm512_set1_epi32(1 << 20), 0xea)));
  KERNEL_EACH ratio[k] = lookup(tanh_table[5], index[k]);
  KERNEL_UNROLL for (int power = 4; power >= 0; --power) {
    KERNEL_EACH ratio[k] = fma(ratio[k], t[k], lookup(tanh_table[power], index[k]));
  }
  KERNEL_EACH x[k] = ratio[k] * x[k];
}

}  // namespace
}  // namespace kernels::KERNEL_ISA
