//go:build !linux

package testing

import "time"

func ownBenchmarkEnded()                     {}
func ownNow() time.Time                      { return time.Now() }
func ownSince(start time.Time) time.Duration { return time.Since(start) }
