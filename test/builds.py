"""The build directories of test/run, with the options and the environment of each."""

from lab.checks import ROOT
from lab.compilers import with_clang, with_gcc

QUICK, OPTIMIZED, SANITIZED, CLANG = (ROOT / name for name in ("build", "build-optimized", "build-sanitized", "build-clang"))
THREADS = ROOT / "build-threads"
SANITIZERS = ("-Db_sanitize=address,undefined", "-Db_lundef=false")
SPARE_PIPE = ROOT / "test/lab/spare_pipe.c"
# Every further unit of a library instantiates the same templates again. This is no default of the project, because a unit
# then takes so much memory that the jobs must be limited.
ONE_UNIT = "-Dunity_size=200"
SETUP = {
    # contrib/demo shares this build. -Og compiles much faster than -O2 and, unlike -O0, keeps FORTIFY.
    QUICK: ("-Doptimization=g", ONE_UNIT),
    # As the packages are built.
    OPTIMIZED: (),
    # This builds in a third of the time of -O1 -g and still gives line numbers in traces. The checks at each use of a
    # pointer are left to the fuzzers. The program has a fixed address, because relocating the sanitizers' four million
    # records took most of a second at each start. With its large units, continuous integration finds the names that would
    # collide in the quick build.
    SANITIZED: ("-Doptimization=0", "-Dcpp_args=-g1 -fno-sanitize=null,alignment",
                f"-Dcpp_link_args={['-no-pie', str(SPARE_PIPE)]}", *SANITIZERS, ONE_UNIT),
    # ThreadSanitizer takes clone() for a fork, and would reset its state in the memory that a script's start shares with
    # the daemon. It does not intercept glibc's other name of that function. Asio has fences, of which GCC would warn.
    THREADS: ("-Doptimization=0", "-Dcpp_args=-g1 -Dclone=__clone -Wno-tsan", "-Db_sanitize=thread", "-Db_lundef=false"),
    # File by file, as a developer builds.
    CLANG: ("--unity=off",),
}
# A finding ends the program with a signal, because a test may expect the exit status 1.
ENVIRONMENT = {
    SANITIZED: {"UBSAN_OPTIONS": "print_stacktrace=1:abort_on_error=1", "ASAN_OPTIONS": "detect_stack_use_after_return=1"},
}


def compiler_of(build):
    """Returns the words that go before `meson setup`."""
    return "env", f"CXX={(with_clang() if build == CLANG else with_gcc())['CXX']}"


def is_sanitized(build):
    return build in (SANITIZED, THREADS)
