/* Linked into the programs of the sanitized build. The sanitizer writes an object into a pipe before it checks the object's
   type, and ends the program if it gets none. This gives it a pipe even while a test has lowered the limit of descriptors. */
#include <errno.h>
#include <sys/resource.h>
#include <unistd.h>

int pipe(int ends[2]) {
  const int before = errno;
  if (pipe2(ends, 0) == 0) return 0;
  struct rlimit lowered;
  if (errno != EMFILE || getrlimit(RLIMIT_NOFILE, &lowered) != 0) return -1;
  const struct rlimit raised = {lowered.rlim_max, lowered.rlim_max};
  setrlimit(RLIMIT_NOFILE, &raised);
  const int result = pipe2(ends, 0);
  setrlimit(RLIMIT_NOFILE, &lowered);
  if (result == 0) errno = before;
  return result;
}
