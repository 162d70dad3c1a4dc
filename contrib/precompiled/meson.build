# Precompiled headers that many targets share. Meson's own cpp_pch compiles a header again for each target, which costs
# more than it saves. So an empty library has it compiled, and the others find the result in that library's directory.
#
# Only GCC's unity builds use them, so that the other builds still find a missing include. A header fits one level of
# optimisation, so a target lists it in its own dependencies, and never passes it on with declare_dependency().
use_precompiled = get_option('b_pch') and get_option('unity') == 'on' and compiler.get_id() == 'gcc'
empty_source = files('empty.cpp')

# The libraries whose headers each precompiled header includes.
kinds = {
  'library': ['parser'],
  'program': ['parser', 'netlink', 'event', 'vrrp', 'daemon'],
}

precompiled = {}
foreach name, libraries : kinds
  if not use_precompiled
    precompiled += {name: declare_dependency()}
    continue
  endif
  roots = []
  foreach root : libraries
    roots += include_roots[root]
  endforeach
  holder = static_library(name + '_headers', empty_source,
    cpp_pch: f'./@name@_headers.hpp',
    include_directories: roots,
    dependencies: base_dep)
  # GCC does not list a precompiled header among an object's dependencies, so an empty header with its time stands in.
  # Without -fpch-preprocess, ccache hashes the text of the headers, and needs no special settings.
  # In its depend mode it knows only the listed dependencies, so -fpch-deps adds the headers that were precompiled.
  stamp = custom_target(output: f'@name@_stamp.hpp', input: holder, command: ['touch', '@OUTPUT@'])
  precompiled += {name: declare_dependency(
    sources: stamp,
    include_directories: [holder.private_dir_include(), include_directories('.')],
    compile_args: ['-fpch-deps', '-include', f'@name@_headers.hpp', '-include', f'@name@_stamp.hpp'])}
endforeach
