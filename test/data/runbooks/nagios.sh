#!/bin/sh -e
# The check that NRPE runs on each node.
keepalivedctl health
