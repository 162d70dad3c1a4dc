"""System tests of health, metrics, dumps, D-Bus and SNMP."""
