#include "harness/binary/symbol_roles.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace harness {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

TEST(SymbolRoles, ClassifiesBenchmarkSignatures) {
  EXPECT_EQ(benchmark_signature("_ZL8BM_parseRN9benchmark5StateE"), BenchmarkSignature::state);
  EXPECT_EQ(benchmark_signature("_ZL8BM_parseRN9benchmark5StateE.cold"), BenchmarkSignature::state);
  EXPECT_EQ(benchmark_signature("_ZL8BM_parseRN9benchmark5StateEi"), BenchmarkSignature::state_and_more);
  EXPECT_EQ(benchmark_signature("_ZN3Fix5SetUpERKN9benchmark5StateE"), BenchmarkSignature::const_state);
  EXPECT_EQ(benchmark_signature("_ZN9benchmark8internal15LambdaBenchmarkIZ4mainEUlRNS_5StateEE_E3RunES3_"),
            BenchmarkSignature::state_and_more);
  EXPECT_EQ(benchmark_signature("_GLOBAL__sub_I__Z8BM_parseRN9benchmark5StateE"), BenchmarkSignature::nothing)
      << "a constructor of its file";
}

TEST(SymbolRoles, RecognisesGoInitialisers) {
  for (const char* first : {"example.org/x.init", "example.org/x.init.0", "example.org/x.map.init.12", "main.init.0",
                            "example.org/x_test.TestMain"})
    EXPECT_TRUE(runs_first_in_go(first)) << first;
  for (const char* other : {"example.org/x.(*Table).init", "example.org/x.Table.init", "example.org/x.init.0.func1",
                            "example.org/init.Parse", "example.org/x.TestMainPage"})
    EXPECT_FALSE(runs_first_in_go(other)) << other;
}

TEST(SymbolRoles, RecognisesGoTests) {
  for (const char* test : {"example.org/x/v3.TestParse", "x_test.TestParse.func1", "x.ExampleParse", "x.FuzzParse"})
    EXPECT_TRUE(is_test_in_go(test)) << test;
  for (const char* other : {"example.org/Test.Parse", "x.TestMain", "x.(*Rule).Test", "TestInC"})
    EXPECT_FALSE(is_test_in_go(other)) << other;
}

TEST(SymbolRoles, RecognisesWorkFactories) {
  for (const char* symbol :
       {"_ZN12_GLOBAL__N_13ownERKN5bench6ParamsE",
        "_ZNSt17_Function_handlerIFSt10unique_ptrIN5bench4WorkESt14default_deleteIS2_EERKNS1_6ParamsEEPS8_E9_M_"
        "invokeERKSt9_"
        "Any_dataS7_",
        "_ZNSt3__210__function6__funcIPFNS_10unique_ptrIN5bench4WorkENS_14default_deleteIS4_EEEERKNS3_6ParamsEENS_"
        "9allocatorISC_EESB_EclESA_"})
    EXPECT_EQ(benchmark_signature(symbol), BenchmarkSignature::params) << symbol;
  EXPECT_EQ(benchmark_signature("_ZNK5bench6Params4withERKS0_"), BenchmarkSignature::nothing);
}

TEST(SymbolRoles, DistinguishesRegistrationsFromUserData) {
  EXPECT_TRUE(is_registry("_ZL20_benchmark_2BM_parse"));
  EXPECT_TRUE(is_registry("_ZN12_GLOBAL__N_1L20_benchmark_2BM_parseE"));
  EXPECT_FALSE(is_registry("_ZL17my_benchmark_data"));
  EXPECT_FALSE(is_registry("_ZL18my_benchmark_2data"));
  EXPECT_FALSE(is_registry("_ZN9benchmark5tableE"));
}

TEST(SymbolRoles, DistinguishesGoogleBenchmarkFromUserCodeInItsNamespace) {
  EXPECT_TRUE(is_google_benchmark_symbol("_ZN9benchmark8internal25RegisterBenchmarkInternalEPNS0_9BenchmarkE"));
  EXPECT_TRUE(is_google_benchmark_symbol("_ZNK9benchmark5State5rangeEm"));
  EXPECT_FALSE(is_google_benchmark_symbol("_ZN9benchmark10make_tableEv"));
}

TEST(SymbolRoles, SplitsArgumentsFromBenchmarkNames) {
  const BenchmarkName plain = parsed_name("BM_sort<std::pair<int, a/b>>/100/n:-5/threads:2/real_time");
  EXPECT_EQ(plain.function, "BM_sort");
  EXPECT_THAT(plain.others, IsEmpty());
  EXPECT_THAT(parsed_name("Fixture<int>/find/8").others, ElementsAre("find"));
  EXPECT_THAT(parsed_name("sort/big").others, ElementsAre("big"));
}

TEST(SymbolRoles, UnknownFunctionsMayHaveSideEffects) {
  EXPECT_TRUE(has_hidden_effect("setlocale"));
  EXPECT_TRUE(has_hidden_effect("strategy_init"));
  EXPECT_TRUE(has_hidden_effect("_ZNSt6locale6globalERKS_"));
  EXPECT_FALSE(has_hidden_effect("memcpy"));
  EXPECT_FALSE(has_hidden_effect("_Znwm"));
}

TEST(SymbolRoles, RecognisesFunctionsThatGlibcRenames) {
  for (const char* harmless : {"__isoc99_sscanf", "__isoc23_sscanf", "__isoc23_strtol", "__memcpy_chk", "__strcat_chk"})
    EXPECT_FALSE(has_hidden_effect(harmless)) << harmless;
  for (const char* other : {"__isoc23_scanf", "__read_chk", "__longjmp_chk", "___chk", "__isoc"})
    EXPECT_TRUE(has_hidden_effect(other)) << other;
}

}  // namespace
}  // namespace harness
