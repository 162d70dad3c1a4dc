completions = {
  'bash': ['@0@', datadir / 'bash-completion/completions'],
  'zsh': ['_@0@', datadir / 'zsh/site-functions'],
  'fish': ['@0@.fish', datadir / 'fish/vendor_completions.d'],
}
foreach program : ['keepalived', 'keepalivedctl']
  foreach shell, target : completions
    generated_files += custom_target('completion of ' + program + ' for ' + shell,
      output: target[0].format(program),
      command: [generate, shell, program],
      capture: true,
      build_by_default: true,
      install: true,
      install_dir: target[1])
  endforeach
endforeach
