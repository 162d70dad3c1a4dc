"""Failing system calls, and stalled or killed processes, in a running pair."""
