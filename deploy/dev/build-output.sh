#!/usr/bin/env bash
# Usage: swift build | build-output.sh
# Passes a build's output on, without the known warnings that glibc attaches to some of its functions in a static link.
# They are harmless: the executable looks up hosts and users without glibc's shared modules, and loads no library.
# A warning about any other function stays, because that function may not work on another host.
#
# SwiftPM prints a line for each step into a pipe. On a terminal, this script shows the steps in one line, as SwiftPM would.
set -euo pipefail

functions='dlopen|getaddrinfo|getgrgid_r|getgrnam_r|getpwnam_r|getpwuid_r'
static_warning=": warning: Using '($functions)' in statically linked applications requires at runtime the shared libraries"
foundation_warning="/libFoundationEssentials\.a\(.*: warning: the use of .mktemp' is dangerous"
step='^\[[0-9]+/[0-9]+\] '

clear_line=$'\r\e[K'
# A step that is wider than the terminal is cut off, since only one line can be redrawn.
no_wrap=$'\e[?7l'
wrap=$'\e[?7h'
is_step_shown=false

while IFS= read -r line || [ -n "$line" ]; do
  if [[ $line =~ $static_warning || $line =~ $foundation_warning ]]; then continue; fi
  if [[ -t 1 && ${TERM:-dumb} != dumb && $line =~ $step ]]; then
    printf '%s' "$clear_line$no_wrap$line$wrap"
    is_step_shown=true
    continue
  fi
  if $is_step_shown; then printf '%s' "$clear_line"; fi
  is_step_shown=false
  printf '%s\n' "$line"
done
if $is_step_shown; then echo; fi
