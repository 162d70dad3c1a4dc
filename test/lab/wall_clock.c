/* Preloaded into a program (LD_PRELOAD), this moves its wall clock and the time stamps of its packets.
   The target of the symbolic link that CLOCK_OFFSET names is the offset in seconds.
   With BOOTED_AT, the host seems to have booted at that second of its real uptime. */
#define _GNU_SOURCE
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static time_t offset(void) {
  const int before = errno;
  char text[32] = "";
  const char *link = getenv("CLOCK_OFFSET");
  const time_t seconds = link && readlink(link, text, sizeof text - 1) > 0 ? atol(text) : 0;
  errno = before;
  return seconds;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  if (syscall(SYS_clock_gettime, clock, now) != 0) return -1;
  if (clock == CLOCK_REALTIME) now->tv_sec += offset();
  const char *booted_at = clock == CLOCK_BOOTTIME ? getenv("BOOTED_AT") : NULL;
  if (booted_at) now->tv_sec -= atol(booted_at);
  return 0;
}

static void move_stamp(struct msghdr *message) {
  for (struct cmsghdr *part = CMSG_FIRSTHDR(message); part; part = CMSG_NXTHDR(message, part)) {
    if (part->cmsg_level != SOL_SOCKET || part->cmsg_type != SCM_TIMESTAMPNS) continue;
    time_t seconds;
    memcpy(&seconds, CMSG_DATA(part), sizeof seconds);
    seconds += offset();
    memcpy(CMSG_DATA(part), &seconds, sizeof seconds);
  }
}

ssize_t recvmsg(int socket, struct msghdr *message, int flags) {
  const ssize_t size = syscall(SYS_recvmsg, socket, message, flags);
  if (size >= 0) move_stamp(message);
  return size;
}

int recvmmsg(int socket, struct mmsghdr *messages, unsigned room, int flags, struct timespec *timeout) {
  const int count = (int)syscall(SYS_recvmmsg, socket, messages, room, flags, timeout);
  for (int index = 0; index < count; ++index) move_stamp(&messages[index].msg_hdr);
  return count;
}
