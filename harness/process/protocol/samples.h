// From the entries of one benchmark in one launch to samples in base units.
#pragma once

#include <string>
#include <vector>

#include "harness/model/model.h"
#include "harness/process/protocol/gbench_json.h"
#include "harness/process/suite.h"

namespace harness {

// The series of a benchmark's first metric, as far as it is known before anything is measured.
Series series_of(const Benchmark& benchmark, const std::string& lane);

// Makes a unit its base unit: seconds, bytes, shares of 1. Returns what values have to be multiplied by. Others stay.
double scale_to_base(std::string& unit);

// Takes out of the entries when their batches were measured (counters batch_start_s and batch_end_s, on
// CLOCK_MONOTONIC); nothing where one of them does not say it, or says what cannot be.
std::vector<Launch::Batch> take_batches(std::vector<Entry>& entries);

// Returns the samples of `benchmark`, from its entries in order: its time on either clock, declared metrics, and other
// counters. Throws std::runtime_error in a few words when there is no entry, an error, a time or metric that is no
// number, or a counter that is called as the time is.
std::vector<Sample> samples_of(const Benchmark& benchmark, const std::string& lane, const std::vector<Entry>& entries);

// Turns the counters that have a direction in bench.toml into declared metrics.
void apply_directions(const SuiteSpec& suite, std::vector<Sample>& samples);

// Returns null if the launch has no value of this metric.
const Sample* sample_of_metric(const Launch& launch, const std::string& metric);

}  // namespace harness
