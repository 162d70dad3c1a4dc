"""System tests of load balancing and its health checks."""
