#include "harness/binary/rust_names.h"

#include <gtest/gtest.h>

#include <utility>

#include "harness/binary/symbols.h"

namespace harness {
namespace {

TEST(RustNames, DemanglesLegacySymbols) {
  const std::pair<const char*, const char*> cases[] = {
      {"_ZN20unicode_segmentation4word8is_emoji17h38a1f537c7f62dbfE", "unicode_segmentation::word::is_emoji"},
      {"_ZN5bench4main17h38a1f537c7f62dbfE.llvm.14418727323433249000", "bench::main"},
      {"_ZN44_$LT$$RF$T$u20$as$u20$core..fmt..Display$GT$3fmt17hfb2a406f09791315E", "<&T as core::fmt::Display>::fmt"},
      {"_ZN5bench3run28_$u7b$$u7b$closure$u7d$$u7d$17h948d06704da3bac7E", "bench::run::{{closure}}"},
      {"_ZN3foo3barEi", "foo::bar"},
  };
  for (const auto& [symbol, name] : cases) EXPECT_EQ(function_name(symbol), name) << symbol;
}

TEST(RustNames, FindsTheCrate) {
  const std::pair<const char*, const char*> cases[] = {
      {"_ZN14criterion_plot7version17h0865bd3c42ed5d53E", "criterion_plot"},
      {"_RNvCs1yFgpIaSPHc_14criterion_plot7version", "criterion_plot"},
      {"_RNCNvCs1yFgpIaSPHc_9criterion24DEFAULT_OUTPUT_DIRECTORY0B3_", "criterion"},
      {"_RNvMNtCsjrHSEGnQ3l9_3std7processNtB2_7Command6output", "std"},
      {"_RNvXsC_NtNtCsgEmfK2I1SDS_4core3numjNtNtNtB7_3str6traits7FromStr8from_str", "core"},
      {"_RINvNtCsgEmfK2I1SDS_4core3ptr13drop_in_placeNtCs1yFgpIaSPHc_9criterion9CriterionE", "core"},
      {"_ZN44_$LT$$RF$T$u20$as$u20$core..fmt..Display$GT$3fmt17hfb2a406f09791315E", ""},
      {"_ZN3std3barEi", ""},
      {"_R", ""},
      {"main", ""},
      {"", ""},
  };
  for (const auto& [symbol, crate] : cases) EXPECT_EQ(crate_of(symbol), crate) << symbol;
}

}  // namespace
}  // namespace harness
