#!/bin/sh
# Prometheus, 2.42 or newer, for the test of the alert rules. Prints the directory that holds it.
exec "$(dirname "$0")/install-programs.sh" prometheus "prometheus promtool" prometheus
