# Copies the shared libraries of PROGRAM into FOLDER, so that the program also runs on a machine that doesn't have them.
# The C library's files stay behind, because they only work with the dynamic loader that they came with.
#   cmake -D PROGRAM=... -D FOLDER=... -P copy_libraries.cmake
file(REMOVE_RECURSE ${FOLDER})
execute_process(COMMAND ldd ${PROGRAM} OUTPUT_VARIABLE listing COMMAND_ERROR_IS_FATAL ANY)
file(MAKE_DIRECTORY ${FOLDER})
string(REGEX MATCHALL "[^\t\n /]+ => /[^\n]+ \\(0x" libraries "${listing}")
list(FILTER libraries EXCLUDE REGEX "^(ld-[^ ]*|lib(c|m|mvec|dl|rt|pthread|resolv|util|c\\.musl[^.]*))\\.so")
foreach(library ${libraries})
  string(REGEX MATCH "^([^ ]+) => (.+) \\(0x$" library "${library}")
  file(COPY_FILE ${CMAKE_MATCH_2} ${FOLDER}/${CMAKE_MATCH_1})
endforeach()
