// A hook that lets gemm(g) run a product on several threads. By default there is none. A program can install one, as
// workloads/runtime/tuning/tuned_gemm.h does from measurements. gemm(g, team) never calls the hook.
#pragma once

#include "kernels/linear/gemm.h"

namespace kernels {

// Must be thread-safe. The hook computes the product and returns true, or returns false to leave the work to the
// calling thread.
using ShareOut = bool (*)(const Gemm& g);
void share_gemm_by(ShareOut share_out);  // nullptr removes the hook

}  // namespace kernels
