# Run by `cmake --install`. It calls the program that was just installed to generate the manual and the shell completions.
set(root "$ENV{DESTDIR}${CMAKE_INSTALL_PREFIX}")
set(program "${root}/${program_folder}/swarmperf")
execute_process(COMMAND "${program}" man --out "${root}/share/man/man1" OUTPUT_QUIET COMMAND_ERROR_IS_FATAL ANY)
foreach(completion bash:bash-completion/completions/swarmperf zsh:zsh/vendor-completions/_swarmperf
                   fish:fish/vendor_completions.d/swarmperf.fish)
  string(REPLACE ":" ";" completion ${completion})
  list(GET completion 0 shell)
  list(GET completion 1 file)
  cmake_path(GET file PARENT_PATH folder)
  file(MAKE_DIRECTORY "${root}/share/${folder}")
  execute_process(COMMAND "${program}" completion ${shell} OUTPUT_FILE "${root}/share/${file}" COMMAND_ERROR_IS_FATAL ANY)
endforeach()
