"""System tests of what the daemon changes in the kernel."""
