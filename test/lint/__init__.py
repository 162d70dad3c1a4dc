"""The style rules and the linters."""
