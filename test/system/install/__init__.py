"""System tests of the packages, the service files and the guides."""
