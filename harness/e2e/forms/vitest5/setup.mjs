// The pools get different sizes, so that a result from the wrong project is noticed.
globalThis.preparedSize = process.env.VITEST_VM_POOL ? 5 : 1;
