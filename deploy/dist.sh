#!/usr/bin/env bash
# Usage: dist.sh [FOLDER]
# Writes the files of a release into FOLDER, by default .build/dist: the Debian package, the tarball, the Python wheel and their
# SHA256SUMS. One commit and one executable always give the same bytes. `make dist` builds the executable first.
#
# A host that is neither Debian nor one of its children gets all but the package, and is told so.
source "$(dirname "${BASH_SOURCE[0]}")/dev/common.sh"

[ -x .build/novation ] || refuse "no .build/novation: run make build first"
folder=${1:-.build/dist}
mkdir -p "$folder"
# The sums go first and are written last, so a folder that has them is complete.
rm -f "$folder"/{SHA256SUMS,novation_*.deb,novation-*.tar.gz,novation-*.whl}

deploy/tarball.sh "$folder"
deploy/wheel.sh "$folder"
if has_dpkg; then
  deploy/package.sh
  cp ".build/novation_${VERSION:-$(.build/novation --version)}_$(dpkg --print-architecture).deb" "$folder"
fi
sums=$(cd "$folder" && sha256sum novation[_-]* | LC_ALL=C sort -k 2)
echo "$sums" >"$folder/SHA256SUMS"

if has_dpkg; then
  say "$folder has the package, the tarball, the wheel and SHA256SUMS"
else
  say "$folder has the tarball, the wheel and SHA256SUMS. Two things are missing, because dpkg does not manage this host:"
  echo "    the Debian package"
  echo "    the licence texts of the system libraries, which the end of the tarball's THIRD-PARTY-NOTICES only names"
  echo "    The tarball works. For files to publish, run make dist on Debian or Ubuntu, such as in the official Swift image."
fi
