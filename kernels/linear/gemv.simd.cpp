// Exports the product of a matrix and a vector. The matrix product uses the same code for one row or column.
#include "kernels/linear/gemv.h"

#include "kernels/linear/gemv_rows.h"

namespace kernels::KERNEL_ISA {

void gemv_in(const Gemv& g) { matrix_times_vector(g); }

}  // namespace kernels::KERNEL_ISA

KERNEL_EXPORT(gemv_in)
