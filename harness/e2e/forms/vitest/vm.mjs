// This file runs in the pool vmForks.
import {bench} from "vitest";
import {work} from "./work.cjs";

const size = globalThis.preparedSize;
bench("in a pool", () => void work(size), {time: 100});
