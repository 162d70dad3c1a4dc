"""The tests of the packages, of the release and of README's commands."""
