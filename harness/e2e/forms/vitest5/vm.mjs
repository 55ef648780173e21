// This file runs in the pool vmForks.
import {test} from "vitest";
import {work} from "./work.cjs";

const size = globalThis.preparedSize;
test("in a pool", async ({bench}) => void await bench("plain", () => work(size)).run({time: 100}));
