"""The helpers that several files of system tests share."""
