"""Real daemons in network namespaces, in a directory for each subject."""
