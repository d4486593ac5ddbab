#!/usr/bin/env bash
# Installs the executable, units, manual, completions, samples and the service user. Never touches a configuration, key or
# ledger, and starts nothing. `make install` builds first. The package and the tarball take their files from here too.
#
#   DESTDIR=/tmp/root deploy/install.sh    into a folder instead (needs no root)
source "$(dirname "${BASH_SOURCE[0]}")/dev/common.sh"

destination=${DESTDIR:-}
novation=.build/novation
[ -x "$novation" ] || refuse "no $novation: run make build first"
[ -n "$destination" ] || [ "$(id -u)" -eq 0 ] || refuse "needs root: sudo make install"

put() { install -D -m "$1" "$2" "$destination$3"; }
put 0755 "$novation" /usr/bin/novation
for unit in systemd/*.service systemd/*.timer; do put 0644 "$unit" "/usr/lib/systemd/system/${unit##*/}"; done
put 0644 systemd/novation.sysusers /usr/lib/sysusers.d/novation.conf
put 0644 systemd/novation.tmpfiles /usr/lib/tmpfiles.d/novation.conf
for sample in deploy/examples/* deploy/monitoring/*; do put 0644 "$sample" "/usr/share/doc/novation/${sample##*/}"; done
# The manual keeps the repository's layout, so that its relative links work.
for page in README.md SECURITY.md docs/*.{md,png,svg,yaml} docs/examples/*.py \
  docs/spec/{README.md,*/*.md,*/*.json,market/clearing/*.md} \
  docs/examples/taker/{Package.swift,Sources/taker/*.swift} deploy/examples/{nginx.conf,relay.env,prove.env} \
  deploy/examples/vault-*.env deploy/monitoring/prometheus.rules.yml; do
  put 0644 "$page" "/usr/share/doc/novation/$page"
done
find -L deploy/ansible -name '.*' -prune -o -name __pycache__ -prune -o -type f -print | while read -r file; do
  put 0644 "$file" "/usr/share/doc/novation/$file"
done

# The program describes itself.
pages=$(mktemp -d)
trap 'rm -rf "$pages"' EXIT
"$novation" manual --to "$pages"
for page in "$pages"/*.1; do put 0644 "$page" "/usr/share/man/man1/${page##*/}"; done
# Completions are sourced, so they need no interpreter line.
completion() {
  "$novation" --generate-completion-script "$1" | sed '1{/^#!/d}' >"$pages/completion"
  put 0644 "$pages/completion" "$2"
}
completion bash /usr/share/bash-completion/completions/novation
completion zsh /usr/share/zsh/vendor-completions/_novation
completion fish /usr/share/fish/vendor_completions.d/novation.fish
[ -z "$destination" ] || exit 0

sh deploy/debian/postinst configure
say "installed. Next: novation init --service, see /usr/share/doc/novation/docs/running-a-node.md"
