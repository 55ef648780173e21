# Run by each build: writes a source file with where this clone came from, so that `init` can let a CI build swarmperf from there.
#   cmake -D SOURCE=<clone> -D FILE=<file> -P built_from.cmake
# An address that only this machine knows, such as a path, is none. The commit is the newest one of HEAD that origin has: another
# can't be fetched from there. It's also the reason why a local commit doesn't compile anything again.
cmake_minimum_required(VERSION 4.4)
function(ask variable)
  execute_process(COMMAND git -C ${SOURCE} ${ARGN} OUTPUT_VARIABLE answer ERROR_QUIET OUTPUT_STRIP_TRAILING_WHITESPACE)
  set(${variable} "${answer}" PARENT_SCOPE)
endfunction()

# As it is written in the clone's configuration: `git remote` also replaces parts of it, by what may have a password.
ask(address config --local --get remote.origin.url)
ask(commit rev-parse --verify --quiet HEAD)
ask(inside rev-parse --show-prefix)  # sources without a clone, in a clone of something else
string(REGEX REPLACE "[?#].*" "" address "${address}")
if(address MATCHES "^(https?)://([^/]*@)?(.+)$")
  set(address "${CMAKE_MATCH_1}://${CMAKE_MATCH_3}")
elseif(address MATCHES "^(ssh|git)://([^/]*@)?([^/:]+)(:[0-9]+)?/(.+)$")
  set(address "https://${CMAKE_MATCH_3}/${CMAKE_MATCH_5}")
elseif(address MATCHES "^([^/:]*@)?([^/:]+\\.[^/:]+):/*([^/].*)$")  # git@example.org:somebody/swarmperf.git
  set(address "https://${CMAKE_MATCH_2}/${CMAKE_MATCH_3}")
else()
  set(address)
endif()
if(NOT address MATCHES "^https?://[A-Za-z0-9._~:/%+-]+$" OR address MATCHES "^https?://(localhost|127\\.[0-9.]+)[:/]")
  set(address)
endif()
# A clone of a local repository still knows its commit, so that `init --sources` only needs an address.
ask(fetched for-each-ref --count=1 refs/remotes/origin)
if(inside OR NOT commit OR (NOT address AND NOT fetched))
  set(address)
  set(commit)
else()
  ask(unknown_there rev-list --boundary HEAD --not --remotes=origin)
  if(unknown_there MATCHES "(^|\n)-([0-9a-f]+)")
    set(commit ${CMAKE_MATCH_2})
  endif()
endif()
file(CONFIGURE OUTPUT ${FILE} CONTENT
"#include \"harness/init/releases.h\"\nnamespace setup {\nconst Sources built_from = {\"@address@\", \"@commit@\"};\n}\n" @ONLY)
