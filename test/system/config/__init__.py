"""System tests of checking and reloading a configuration."""
