// This benchmark is part of a source file.
import {work} from "./work.cjs";

if (import.meta.vitest) import.meta.vitest.test("in the source", async ({bench}) => void await bench("plain", () => work()).run({time: 100}));
