"""System tests of track scripts, notify scripts, FIFOs and mail."""
