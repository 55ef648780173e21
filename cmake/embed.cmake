# Embeds text files in a target, so that the program needs no files beside it.

# read_tracked(<variable> <file>): reads a file, and makes CMake run again when it changes.
function(read_tracked variable file)
  cmake_path(ABSOLUTE_PATH file NORMALIZE)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
  file(READ ${file} text)
  set(${variable} "${text}" PARENT_SCOPE)
endfunction()

# file_literals(<variable> <format> <file>...): repeats the format for each file, with C++ string literals in place of @name@ and @text@.
function(file_literals variable format)
  set(all "")
  foreach(file ${ARGN})
    cmake_path(GET file FILENAME name)
    read_tracked(text ${file})
    set(name "\"${name}\"")
    set(text "R\"embedded(${text})embedded\"")
    string(CONFIGURE "${format}\n" entry @ONLY)
    string(APPEND all "${entry}")
  endforeach()
  set(${variable} "${all}" PARENT_SCOPE)
endfunction()

# embed(<target> <header> <namespace> <code>): adds a source with the code, which defines what the header declares.
function(embed target header namespace code)
  string(MAKE_C_IDENTIFIER ${header} name)
  set(source ${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp)
  file(CONFIGURE OUTPUT ${source} CONTENT "#include \"@header@\"\nnamespace @namespace@ {\n@code@\n}\n" @ONLY)
  target_sources(${target} PRIVATE ${source})
  # Finishing the templates of the precompiled header would take longer than compiling the source.
  set_source_files_properties(${source} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
endfunction()
