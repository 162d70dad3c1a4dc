# Pages to look things up in; the source has them at the same place.
install_data('benchmarks.md', 'check.md', 'compatibility.md', 'differences.md', 'first-director.md',
  'getting-started.md', 'install.md', 'keepalivedctl.md', 'operations.md', 'simulate.md', 'simulate.svg', 'status-page.png',
  install_dir: datadir / 'doc/sempervivum')
