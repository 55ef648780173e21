"""Every form of benchmark in asv's documentation.

Left out: everything that builds or chooses an environment (`matrix`, with its variables), profiling, and benchmark types from plugins.
swarmperf ignores `timeout`, `rounds`, `repeat` and `version`.
"""
import os
import sys

sys.path.append(os.environ["ASV_CONF_DIR"])
