#!/bin/sh
# Provides ShellCheck for check-shell.sh. Prints the directory that holds it.
exec "$(dirname "$0")/install-programs.sh" shellcheck shellcheck shellcheck
