"""Random configurations and events, run with keepalived and with our daemon."""
