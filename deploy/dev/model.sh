#!/usr/bin/env bash
# Usage: model.sh [EXECUTABLE]
# Trains the tuning model with the default seed and embeds it in the sources. Without an executable it builds this
# checkout first. Build again afterwards, and renew the figures with `novation tune evaluate`.
novation=${1:+$(realpath -m -- "$1")}
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

shipped=Sources/Node/Node/Tuning/ShippedModel.swift
if [ -z "$novation" ]; then
  deploy/build.sh
  novation=.build/novation
fi
[ -x "$novation" ] || refuse "$novation is not an executable"

model=$("$novation" tune train)
# Replaces the lines of the file's one multi-line string.
source=$(MODEL=$model awk '
  /^ *"""$/ {
    if (isInside) print ""
    print
    isInside = !isInside
    count = isInside ? split(ENVIRON["MODEL"], lines, "\n") : 0
    for (line = 1; line <= count; line++) print "    " lines[line]
    next
  }
  !isInside' "$shipped")
printf '%s\n' "$source" >"$shipped"
say "embedded the model in $shipped"
