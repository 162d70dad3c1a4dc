/* Preloaded into a program (LD_PRELOAD), this makes the kernel refuse what an older nf_tables lacks. It changes
 * the requests, so the errors and the rollback are the kernel's own. NFTABLES_LACKS names what is missing:
 * "oifkind", "dup", "lookup". */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

/* Changes the last byte of each occurrence of `pattern`. */
static void spoil(const char *feature, char *data, size_t size, const char *pattern, size_t length) {
  const char *lacks = getenv("NFTABLES_LACKS");
  if (lacks == NULL || strstr(lacks, feature) == NULL) return;
  for (char *found; (found = memmem(data, size, pattern, length)) != NULL;) found[length - 1] = 'z';
}

ssize_t sendto(int fd, const void *data, size_t size, int flags, const struct sockaddr *to, socklen_t to_size) {
  ssize_t (*const real)(int, const void *, size_t, int, const struct sockaddr *, socklen_t) =
      dlsym(RTLD_NEXT, "sendto");
  if (to != NULL && to->sa_family == AF_NETLINK) {
    /* The attribute NFTA_META_KEY with the value NFT_META_OIFKIND. */
    const struct {
      unsigned short length, type;
      char key[4];
    } oifkind = {8, 2, {0, 0, 0, 27}};
    spoil("oifkind", (char *)data, size, (const char *)&oifkind, sizeof oifkind);
    spoil("dup", (char *)data, size, "dup", 3);
    spoil("lookup", (char *)data, size, "lookup", 6);
  }
  return real(fd, data, size, flags, to, to_size);
}
