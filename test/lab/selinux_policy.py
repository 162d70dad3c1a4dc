"""A small model of what the SELinux policies of RHEL allow keepalived_t.

A permission that the model does not declare is allowed, so it does not cover TCP ports or systemd. The files of the
root file system have the type usr_t, which the daemon may read and execute.
"""

import subprocess

TOOLS = ("checkmodule", "semodule_package", "semodule_link", "semodule_expand")
FILE = "append create execute getattr ioctl link lock open read rename setattr unlink watch write"
SOCKET = "accept bind connect create getattr getopt ioctl listen read setattr setopt shutdown write"
CLASSES = {
    "process": "dyntransition getsession ptrace setcap setrlimit setsched sigkill signal signull transition",
    "capability": "chown dac_override dac_read_search fowner fsetid ipc_lock kill lease net_admin net_bind_service net_raw "
                  "setgid setpcap setuid sys_admin sys_chroot sys_nice sys_ptrace sys_resource",
    "filesystem": "associate getattr",
    "file": FILE + " entrypoint execute_no_trans",
    "dir": FILE + " add_name remove_name rmdir search",
    "sock_file": FILE,
    "fifo_file": FILE,
    "unix_stream_socket": SOCKET + " connectto",
    "udp_socket": "name_bind",
    "netlink_tcpdiag_socket": SOCKET + " nlmsg_read nlmsg_write",
}
ATTRIBUTES = "domain file_type filesystem_type non_auth_file_type non_security_file_type"
# The daemon may search a directory of admin_home_t, and do nothing else with that type.
FILE_TYPES = ("admin_home_t usr_t proc_t sysctl_t sysctl_kernel_t tmpfs_t tmp_t var_t var_lib_t var_run_t keepalived_exec_t "
              "keepalived_var_run_t")
MANAGE_FILES = "~{ entrypoint execute execute_no_trans watch }"
# Each release of RHEL has the rules of those before it too.
RULES = {
    7: f"""
        allow keepalived_t self:capability {{ dac_read_search kill net_admin net_raw sys_ptrace }};
        allow keepalived_t self:process {{ sigkill signal signull }};
        allow keepalived_t self:unix_stream_socket ~connectto;
        allow keepalived_t domain:{{ file fifo_file }} {{ append getattr ioctl lock open read write }};
        allow keepalived_t {{ domain file_type }}:dir {{ getattr search }};
        allow keepalived_t {{ domain file_type -admin_home_t }}:dir {{ ioctl open read watch }};
        allow keepalived_t usr_t:file {{ execute execute_no_trans getattr ioctl open read }};
        allow keepalived_t proc_t:file {{ getattr open read write }};
        allow keepalived_t keepalived_exec_t:file {{ entrypoint execute getattr open read }};
        allow keepalived_t {{ var_run_t keepalived_var_run_t }}:dir {{ add_name remove_name write }};
        allow keepalived_t keepalived_var_run_t:file {MANAGE_FILES};
        type_transition keepalived_t var_run_t:file keepalived_var_run_t;""",
    8: f"""
        allow keepalived_t self:capability {{ setgid setuid sys_admin sys_nice }};
        allow keepalived_t self:process {{ setrlimit setsched }};
        allow keepalived_t keepalived_var_run_t:dir *;
        type_transition keepalived_t var_run_t:dir keepalived_var_run_t;
        type keepalived_tmp_t, file_type;
        allow keepalived_t tmp_t:dir {{ add_name remove_name write }};
        allow keepalived_t keepalived_tmp_t:file {MANAGE_FILES};
        type_transition keepalived_t tmp_t:file keepalived_tmp_t;""",
    9: f"""
        type keepalived_tmpfs_t, file_type;
        allow keepalived_t keepalived_tmpfs_t:file {MANAGE_FILES};
        type_transition keepalived_t tmpfs_t:file keepalived_tmpfs_t;""",
}
# The kernel knows its initial security identifiers by their position.
OTHER_SIDS = [f"sid{number}" for number in range(2, 28)]


def context(file_type):
    return f"system_u:object_r:{file_type}:s0"


def base_policy(release, site_rules):
    return "\n".join([
        *(f"class {name}" for name in CLASSES),
        *(f"sid {name}" for name in ("kernel", *OTHER_SIDS)),
        *(f"class {name} {{ {permissions} }}" for name, permissions in CLASSES.items()),
        "sensitivity s0; dominance { s0 } category c0; level s0:c0; mlsconstrain file read (l1 eq l2);",
        "policycap open_perms;",
        *(f"attribute {name};" for name in ATTRIBUTES.split()),
        *(f"type {name}, file_type, filesystem_type;" for name in FILE_TYPES.split()),
        "type bfd_control_port_t;",
        "type unconfined_t, domain; type keepalived_t, domain;",
        *(f"allow unconfined_t {{ domain file_type }}:{name} *;" for name in CLASSES),
        "allow file_type filesystem_type:filesystem associate;",
        "type_transition unconfined_t keepalived_exec_t:process keepalived_t;",
        *(rules for number, rules in RULES.items() if number <= release),
        site_rules,
        "role system_r; role system_r types domain; user system_u roles system_r level s0 range s0 - s0:c0;",
        "sid kernel system_u:system_r:unconfined_t:s0",
        *(f"sid {name} {context('usr_t')}" for name in OTHER_SIDS),
        *(f"fs_use_task {name} {context('usr_t')};" for name in ("pipefs", "sockfs")),
        f"fs_use_trans tmpfs {context('tmpfs_t')};",
        f"genfscon proc / {context('proc_t')}",
        f"portcon udp 3784 {context('bfd_control_port_t')}\n"])


def compile_policy(directory, release, module=None, site_rules=""):
    """Returns the path of the binary policy in the new `directory`. `module` is a directory like contrib/selinux."""
    def run(*command):
        subprocess.run(command, cwd=directory, check=True)

    directory.mkdir()
    (directory / "base.te").write_text(base_policy(release, site_rules))
    run("checkmodule", "-M", "-U", "allow", "-o", "base.mod", "base.te")
    run("semodule_package", "-o", "base.pp", "-m", "base.mod")
    if module:
        run(module / "build", "module.pp")
        run("semodule_link", "-o", "linked.pp", "base.pp", "module.pp")
    run("semodule_expand", "linked.pp" if module else "base.pp", "policy")
    return directory / "policy"
