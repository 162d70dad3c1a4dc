"""The style rules, the linters, and the tests of the test programs."""
