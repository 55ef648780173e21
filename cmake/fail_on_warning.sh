#!/bin/sh
# Runs a compiler command, and fails if it warns. Unlike -Werror, this leaves the command as it is, so strict and lenient builds share
# their objects through ccache, which repeats the warnings of a cached compilation.
output=$("$@" 2>&1)
status=$?
[ -z "$output" ] || printf '%s\n' "$output" >&2
case $status:$output in
  0:*'warning: '* | 0:*' [-W'*)  # A translated warning still names its option.
    echo "error: warnings fail this build, because SWARMPERF_STRICT is on" >&2
    exit 1
    ;;
esac
exit $status
