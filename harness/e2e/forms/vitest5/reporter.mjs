// Prints each median, which the test reads.
export default class {
  onTestCaseResult(test) {
    const file = test.module.relativeModuleId, project = file.startsWith("twice") ? ` [${test.project.name}]` : "";
    for (const {name, latency, fromStore} of test.benchmarks().flatMap(({tasks}) => tasks)) {
      if (!fromStore) console.log(`form\t${file} > ${test.fullName} > ${name}${project}\t${latency.p50 / 1000}`);
    }
  }
}
