// A second package, for commands that name several.
package shop_test

import "testing"

func BenchmarkOtherPackage(b *testing.B) { b.ReportMetric(5000, "ns/op") }
