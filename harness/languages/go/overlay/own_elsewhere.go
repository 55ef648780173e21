//go:build !linux
// +build !linux

// A project's build may also compile tests for other systems. swarmperf never runs those, so they get neither a clock nor a partner.
package testing

import "time"

func ownNow() time.Time                                   { return time.Now() }
func ownSince(start time.Time) time.Duration              { return time.Since(start) }
func ownLastStop() (byOwnClock, byKernel time.Time)       { return }
func ownWriteThreadSummary()                              {}
func ownMeet(mine ownMessage) (theirs ownMessage, _ bool) { return }
