# shellcheck shell=bash
# Puts the conda environment of environment.yml first on PATH, if scripts/setup has created it. The other scripts source this file
# in the clone's top folder.
# All clones share the environment, so they also share their objects through ccache.
environment_folder=${SWARMPERF_ENVIRONMENT:-${XDG_DATA_HOME:-${HOME:-}/.local/share}/swarmperf/environment}
# micromamba would take a word without a slash for the name of one of the user's environments.
[[ $environment_folder == /* ]] || environment_folder=${swarmperf_root:-$PWD}/$environment_folder
if [[ -e $environment_folder/swarmperf-environment.yml && :$PATH != *":$environment_folder/bin:"* ]]; then
  export PATH=$environment_folder/bin:$PATH
fi
# The tests, and the programs that they start, use the Python environment that scripts/install_tools.py has created.
python_folder=${swarmperf_root:-$PWD}/build/test-tools/python
if [[ -e $python_folder/.complete && $PATH != "$python_folder/venv/bin:"* ]]; then export PATH=$python_folder/venv/bin:$PATH; fi
# scripts/install_tools.py puts the formatter here if the system has no package of its version.
formatter_folder=${swarmperf_root:-$PWD}/build/test-tools/clang-format/bin
if [[ -d $formatter_folder && :$PATH: != *":$formatter_folder:"* ]]; then export PATH=$PATH:$formatter_folder; fi
