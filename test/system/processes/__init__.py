"""System tests of the daemon's processes, its starts and its stops."""
