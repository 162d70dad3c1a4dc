"""The benchmarks, which measure beside keepalived in the same run."""
