#!/usr/bin/env python3
"""Like commits.py, but for public JavaScript projects and their own benchmarks. Each project is cloned and set up with `init`, and then
each listed commit is gated against its parent, with default settings and no manual edits.

The packages come from npm. --sources is a folder or base URL that contains the repositories as OWNER/NAME.
"""
from __future__ import annotations

import sys

from commits import Project, main

PROJECTS = [
    Project("pillarjs/path-to-regexp", ("9a78879", "2a7f2a4"), {"57247e6": "", "5844988": ""}),  # Vitest
    Project("delvedor/find-my-way", ("dd8a8b6", "d58757f"), {"b3aca1e": "", "eb8ec6f": ""}),  # benchmark.js in worker threads
    Project("fastify/fast-uri", ("1080a30", "b7c7e34"), {"c2d8a17": ""}),  # tinybench, in a package of its own
    Project("jshttp/content-type", ("3817c1a",), {"05c2b95": ""}),  # Vitest
    Project("uuidjs/uuid", ("e1f42a3",), {"5fd974c": ""}),  # benchmark.js, run on the built package
]

if __name__ == "__main__":
    sys.exit(main(PROJECTS, __doc__ or ""))
