#!/bin/sh
# logrotate, for the test of the manual's rotation. Prints the directory that holds it.
exec "$(dirname "$0")/install-programs.sh" logrotate logrotate logrotate libpopt0
