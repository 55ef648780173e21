// Makes lld pack all inputs of a link into one tar file, from which the program can be relinked (layouts.h).
#pragma once

namespace harness {

// Defines the shell function `pack_link TAR COMPILER ARGUMENTS...`, which takes a link command as the build ran it.
//
// lld can't run GCC's link-time optimisation, and fails silently: it links the objects as if they were empty, or takes
// the unoptimised code of "fat" objects. So the link is repeated with the project's own linker, and the optimised
// objects are kept.
inline constexpr const char* pack_link_function = R"sh(
holds() { LC_ALL=C grep -q -s -e "$1" "$2"; }
pack_link() (
  tar=$1 gcc_lto='\.gnu\.lto_\.symtab' is_output=
  shift
  for argument; do
    shift
    # CMake asks for this file by a relative path, which a later link doesn't have.
    case $argument in *--dependency-file=*) argument=${argument%%--dependency-file=*}--dependency-file=/dev/null ;; esac
    if [ "$is_output" ]; then is_output=; elif [ "$argument" = -o ]; then is_output=yes; else set -- "$@" "$argument"; fi
  done
  work=$(mktemp -d) || exit
  trap 'rm -rf "$work"' EXIT
  "$@" -fuse-ld=lld -Xlinker "--reproduce=$tar" -o /dev/null 2> "$work/errors"
  status=$?
  : > "$work/objects"
  if holds "$gcc_lto" "$tar"; then
    "$@" -w -save-temps -Wl,--trace -o "$work/program" > "$work/read" || exit
    grep -E '\.(ltrans|lto|debug\.temp)\.o$' "$work/read" > "$work/objects"
  fi
  if ! [ -s "$work/objects" ]; then
    cat "$work/errors" >&2
    exit $status
  fi
  # The optimised objects come first, so that no archive is asked for what they define.
  is_added=
  for argument; do
    shift
    case $is_added:$argument in
      :-* | :@* | :*.o) is_added=yes && while read -r object; do set -- "$@" "$object"; done < "$work/objects" ;;
    esac
    case $argument in
      *.o) holds "$gcc_lto" "$argument" && ! holds '_gnu_lto_sli[m]' "$argument" && continue ;;
    esac
    set -- "$@" "$argument"
  done
  "$@" -fuse-ld=lld -Xlinker "--reproduce=$tar" -o /dev/null
  status=$?
  grep '\.debug\.temp\.o$' "$work/objects" | xargs -r -d '\n' rm -f --  # GCC left them beside the build's objects
  exit $status
)
)sh";

}  // namespace harness
