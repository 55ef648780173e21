// Two projects run this file, each in another pool.
import {bench} from "vitest";
import {work} from "./work.cjs";

const size = globalThis.preparedSize;
bench("in a pool", () => void work(size), {time: 100});
