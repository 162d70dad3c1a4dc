"""Builds for other releases of Debian and for other architectures."""
