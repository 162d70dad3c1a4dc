"""The tests that need a virtual machine with Debian's kernel."""
