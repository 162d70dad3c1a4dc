"""Runs a program as on an old kernel or in an old container runtime: old_kernel.py KIND PROGRAM [ARGUMENT ...]

A seccomp filter fails the system calls and socket options that Linux 3.10 lacks ("3.10"), or answers EPERM to all
calls that are newer than Linux 5.0 ("runtime"), or refuses the sockets of sock_diag ("no-sock-diag").

A filter cannot read a netlink request, so it recognises SOCK_DESTROY by its length. "no-sock-destroy" refuses a request
for one socket with EOPNOTSUPP, and "fatal-sock-destroy" kills the process at a request for FATAL_SOCKETS sockets.
"""

import ctypes
import errno
import os
import platform
import socket
import struct
import sys

# Calls since Linux 5.1 have the same numbers on all architectures.
FIRST_COMMON_CALL = 424
CALLS = {"x86_64": {"socket": 41, "sendto": 44, "setsockopt": 54, "renameat2": 316, "memfd_create": 319},
         "aarch64": {"socket": 198, "sendto": 206, "setsockopt": 208, "renameat2": 276, "memfd_create": 279}}
SOL_NETLINK, NETLINK_SOCK_DIAG = 270, 4
NEW_OPTIONS = {"SO_BINDTOIFINDEX": (socket.SOL_SOCKET, 62), "IPV6_MULTICAST_ALL": (socket.IPPROTO_IPV6, 29),
               "IPV6_FREEBIND": (socket.IPPROTO_IPV6, 78), "NETLINK_CAP_ACK": (SOL_NETLINK, 10),
               "NETLINK_EXT_ACK": (SOL_NETLINK, 11), "NETLINK_GET_STRICT_CHK": (SOL_NETLINK, 12)}
LOAD, IF_EQUAL, IF_AT_LEAST, RETURN = 0x20, 0x15, 0x35, 0x06
ALLOW, FAIL, KILL = 0x7FFF0000, 0x00050000, 0x80000000
# Offsets in struct seccomp_data.
NUMBER, FIRST_ARGUMENT, SECOND_ARGUMENT, THIRD_ARGUMENT, SIXTH_ARGUMENT = 0, 16, 24, 32, 56
PR_SET_SECCOMP, SECCOMP_MODE_FILTER = 22, 2
DESTROY_REQUEST_SIZE, NETLINK_ADDRESS_SIZE, FATAL_SOCKETS = 72, 12, 7


def fail_if(error, *conditions, action=FAIL):
    """Instructions that return the error if all conditions (offset, comparison, value) hold."""
    code = [(RETURN, 0, 0, action | error)]
    for offset, comparison, value in reversed(conditions):
        code = [(LOAD, 0, 0, offset), (comparison, 0, len(code), value), *code]
    return code


def destroys(sockets):
    return ((NUMBER, IF_EQUAL, CALLS[platform.machine()]["sendto"]), (SIXTH_ARGUMENT, IF_EQUAL, NETLINK_ADDRESS_SIZE),
            (THIRD_ARGUMENT, IF_EQUAL, sockets * DESTROY_REQUEST_SIZE))


def instructions(kind):
    if kind == "no-sock-destroy":
        return fail_if(errno.EOPNOTSUPP, *destroys(1))
    if kind == "fatal-sock-destroy":
        return fail_if(0, *destroys(FATAL_SOCKETS), action=KILL)
    if kind == "runtime":
        return fail_if(errno.EPERM, (NUMBER, IF_AT_LEAST, FIRST_COMMON_CALL))
    calls = CALLS[platform.machine()]
    if kind == "no-sock-diag":
        return fail_if(errno.EPROTONOSUPPORT, (NUMBER, IF_EQUAL, calls["socket"]),
                       (FIRST_ARGUMENT, IF_EQUAL, socket.AF_NETLINK), (THIRD_ARGUMENT, IF_EQUAL, NETLINK_SOCK_DIAG))
    code = fail_if(errno.ENOSYS, (NUMBER, IF_AT_LEAST, FIRST_COMMON_CALL))
    for name in ("renameat2", "memfd_create"):
        code += fail_if(errno.ENOSYS, (NUMBER, IF_EQUAL, calls[name]))
    for level, option in NEW_OPTIONS.values():
        code += fail_if(errno.ENOPROTOOPT, (NUMBER, IF_EQUAL, calls["setsockopt"]),
                        (SECOND_ARGUMENT, IF_EQUAL, level), (THIRD_ARGUMENT, IF_EQUAL, option))
    return code


def main():
    code = [*instructions(sys.argv[1]), (RETURN, 0, 0, ALLOW)]
    packed = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *instruction) for instruction in code))
    program = struct.pack("HP", len(code), ctypes.addressof(packed))
    if ctypes.CDLL(None).prctl(PR_SET_SECCOMP, ctypes.c_ulong(SECCOMP_MODE_FILTER), program) != 0:
        sys.exit("the kernel refuses the seccomp filter")
    os.execv(sys.argv[2], sys.argv[2:])


if __name__ == "__main__":
    main()
