#!/usr/bin/env bash
# Prints the licence notices of everything that is linked into the executable. The list comes from the last release build
# and the texts from the installed sources, so a new dependency is either included or stops the script. Only dpkg knows the
# licences of the system libraries, so on a host without it the notices name those libraries and say that their texts are missing.
#
#   deploy/debian/notices.sh                  the notices
#   deploy/debian/notices.sh --built-using    the Debian source packages of the system libraries, as a control field lists them
source "$(dirname "${BASH_SOURCE[0]}")/../dev/common.sh"
shopt -s inherit_errexit nullglob
export LC_ALL=C

build=.build/release
link_list=$build/novation.product/Objects.LinkFileList
[ -e "$link_list" ] || refuse "no $link_list: run make build first"
runtime=$(swiftc -print-target-info -static-executable | sed -n 's/.*"runtimeResourcePath": "\(.*\)".*/\1/p')
toolchain=${runtime%/lib/*}

# The name of each library that the link asks for: on its command line, through imports, or by default.
libraries() {
  {
    grep -E '^ +args: .*/novation\.product/Objects\.LinkFileList' "$build.yaml" | tr '",' '\n' ||
      refuse "$build.yaml has no link command for novation"
    "$toolchain/bin/swift-autolink-extract" "@$link_list" -o -
    cat "$runtime/linux/static-executable-args.lnk"
    "$toolchain/bin/clang" -static -### /dev/null 2>&1 | tr '" ' '\n'
  } | sed -n 's/^-l//p' | sort -u
}

# The Debian package that owns a system library.
owner() {
  local archive
  archive=$(realpath -e "$("$toolchain/bin/clang" -print-file-name="lib$1.a")") || refuse "cannot find lib$1.a"
  dpkg-query --search "$archive" | sed 's/: .*//' ||
    refuse "no Debian package owns $archive, so its licence is unknown: link the library that Debian ships"
}

# The files of fetched packages that were compiled into the executable, with the headers that their C code includes.
fetched_sources() {
  local module
  sed 's|.*/release/\([^/]*\.build\)/.*|\1|' "$link_list" | sort -u | while read -r module; do
    if [ -e "$build/$module/sources" ]; then
      sed "s/^'\(.*\)'\$/\1/" "$build/$module/sources"
    else
      find "$build/$module" -name '*.d' -exec sed 's/^ *//; s/ \\$//; s|\([^\\]\) /|\1\n/|g; s/\\ / /g' {} +
    fi
  done | grep /checkouts/ | sort -u
}

heading() { printf '\n%s\n%s\n%s\n' "$rule" "$1" "$rule"; }
rule=$(printf '=%.0s' {1..100})

# Prints a file under a label.
quote() {
  printf '\n--- %s ---\n\n' "$1"
  cat "$2"
}

# Reads paths below directory $1 and prints the comments in them that carry a copyright notice: vendored code often has no
# licence file. Headers that only refer to the Apache licence, which the component's own files cover, are left out.
embedded_notices() {
  # shellcheck disable=SC2016
  xargs -r -d '\n' awk -v root="$1/" '
    function flush() {
      if (text ~ /Copyright/ && text !~ /Apache/ && !seen[text]++) printf "\n--- in %s ---\n\n%s", file, text
      text = ""
    }
    FNR == 1 { flush(); in_block = 0; file = substr(FILENAME, length(root) + 1) }
    /^[ \t]*\/\*/ { in_block = 1 }
    { if (in_block || $0 ~ /^[ \t]*\/\//) text = text $0 "\n"; else flush() }
    /\*\// { in_block = 0 }
    END { flush() }'
}

# Prints the notices of the checkout $1, given the paths of its compiled files on standard input.
package_notices() {
  local checkout=$1 compiled licence has_own=false
  compiled=$(cat)
  heading "${checkout##*/} $(git -c safe.directory='*' -C "$checkout" describe --tags --always)"
  while read -r licence; do
    # A licence file applies to the directory that holds it.
    grep -qF "${licence%/*}/" <<<"$compiled" || continue
    if [ "${licence%/*}" = "$checkout" ]; then has_own=true; fi
    quote "${licence#"$checkout"/}" "$licence"
  done < <(find "$checkout" -name .git -prune -o -type f \
    \( -iname 'licen[cs]e*' -o -iname 'notice*' -o -iname 'copying*' \) -print | sort)
  $has_own || refuse "$checkout has no licence file"
  embedded_notices "$checkout" <<<"$compiled"
}

toolchain_libraries=()
system_libraries=()
names=$(libraries)
for name in $names; do
  if [ -e "$runtime/linux/lib$name.a" ]; then
    [[ $name != *ICU* ]] || refuse "lib$name.a is linked, and the toolchain does not include the licence of ICU"
    toolchain_libraries+=("$name")
  else
    system_libraries+=("$name")
  fi
done
system_sources=''
if has_dpkg; then
  system_packages=()
  for name in "${system_libraries[@]}"; do system_packages+=("$(owner "$name")"); done
  # shellcheck disable=SC2016
  system_sources=$(dpkg-query --show -f '${source:Package} ${source:Version} ${Package}\n' "${system_packages[@]}" | sort -u -k1,1)
fi

if [ "${1:-}" = --built-using ]; then
  awk '{ printf "%s%s (= %s)", (NR > 1 ? ", " : ""), $1, $2 } END { print "" }' <<<"$system_sources"
  exit
fi

cat <<END
Third-party notices for Novation

/usr/bin/novation is statically linked with the components below. Licences that a notice names by a path in
/usr/share/common-licenses are in that directory on every Debian system, and the tarball has them in common-licenses beside
this file. "apt-get source NAME=VERSION" fetches the source of a Debian package. To link Novation with a modified library,
install that library and run "make build" in Novation's source.
END

heading "Swift runtime, Dispatch and Foundation $(swiftc --version 2>/dev/null | sed -n 's/.*Swift version \([^ ]*\).*/\1/p')"
printf '\nLibraries: %s\n' "${toolchain_libraries[*]}" | fold -s -w 100
echo "Foundation credits the code it derives from in https://github.com/swiftlang/swift-foundation/blob/main/NOTICE.txt"
quote LICENSE.txt "$toolchain/share/swift/LICENSE.txt"
for name in "${toolchain_libraries[@]}"; do
  if [ -d "$runtime/$name" ]; then find "$runtime/$name" -name '*.h'; fi
done | sort | embedded_notices "$runtime"

sources=$(fetched_sources)
sed 's|\(.*/checkouts/[^/]*\)/.*|\1|' <<<"$sources" | sort -u | while read -r checkout; do
  grep -F "$checkout/" <<<"$sources" | package_notices "$checkout"
done

if ! has_dpkg; then
  heading "System libraries"
  printf '\nLibraries: %s\n' "${system_libraries[*]}" | fold -s -w 100
  echo "Their licence texts are missing here. Add them from the build host's packages before you pass the executable on."
  exit
fi
while read -r source version package; do
  heading "$source $version (Debian)"
  [ -e "/usr/share/doc/$package/copyright" ] ||
    refuse "no /usr/share/doc/$package/copyright: reinstall $package with its documentation"
  quote copyright "/usr/share/doc/$package/copyright"
done <<<"$system_sources"
