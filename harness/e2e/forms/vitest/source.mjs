// This benchmark is part of a source file.
import {work} from "./work.cjs";

if (import.meta.vitest) import.meta.vitest.bench("in the source", () => void work(), {time: 100});
