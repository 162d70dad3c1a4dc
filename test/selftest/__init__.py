"""The tests of the runner and of the harnesses. No daemon runs here."""
