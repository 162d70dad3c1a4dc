"""System tests of keepalivedctl."""
