"""The tests of the packages, of the release, of README's commands, and of builds for other systems."""
