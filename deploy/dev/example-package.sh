#!/usr/bin/env bash
# Builds docs/examples/taker as an outside package would: against a version tag at a git URL, here that of a local
# repository with a snapshot of this working tree. Prints the executable's path, and everything else on standard error.
#
#   example-package.sh [FOLDER [OPTION...]]
#
# FOLDER (default .build/example) is reused, so later runs compile only what changed. The options go to `swift build`.
# With NOVATION_EXAMPLE_BRANCH set, the example depends on the branch instead of the tag.
# NOVATION_MANUAL names another folder than this checkout to take docs/examples/taker from.
caller=$PWD
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

folder=${1:-$PWD/.build/example}
folder=$(cd "$caller" && realpath -m "$folder")
repository=$folder/novation.git
package=$folder/taker
example=${NOVATION_MANUAL:-.}/docs/examples/taker
mkdir -p "$package"
exec 9>"$folder/lock"
flock 9

snapshot() {
  git -c user.name=snapshot -c user.email=snapshot@localhost -c commit.gpgSign=false -c tag.gpgSign=false \
    -c core.hooksPath=/dev/null --git-dir "$repository" --work-tree "$PWD" "$@"
}
[ -d "$repository" ] || git init --quiet --bare --initial-branch main "$repository"
snapshot add --all -- Package.swift Sources Tests
if ! snapshot diff --cached --quiet; then
  snapshot commit --quiet --message Snapshot
fi
version=0.0.$(snapshot rev-list --count main)
snapshot tag --force "$version" main >/dev/null

requirement="exact: \"$version\""
[ -z "${NOVATION_EXAMPLE_BRANCH:-}" ] || requirement='branch: "main"'
manifest=$(<"$example/Package.swift")
by_path='.package(name: "novation", path: "../../..")'
[[ $manifest == *"$by_path"* ]] || refuse "the example's Package.swift lacks $by_path"
manifest=${manifest/"$by_path"/".package(url: \"file://$repository\", $requirement)"}
[ "$manifest" = "$(cat "$package/Package.swift" 2>/dev/null)" ] || printf '%s\n' "$manifest" >"$package/Package.swift"
rm -rf "$package/Sources"
cp -a "$example/Sources" "$package/"
# Start from the versions of third-party packages that the project itself was built with.
[ -e "$package/Package.resolved" ] || [ ! -e Package.resolved ] || cp Package.resolved "$package/"

# SwiftPM remembers the commit of each version. The snapshots' versions start again in a new folder, so it keeps that there.
places=(--package-path "$package" --security-path "$folder/security")
say "building the example against $repository, $requirement" >&2
[ -z "${NOVATION_EXAMPLE_BRANCH:-}" ] || swift package "${places[@]}" update novation >&2
swift package "${places[@]}" resolve >&2

revision() { git -C "$1/.build/checkouts/swift-nio-ssl" rev-parse HEAD 2>/dev/null; }
if [ "$(revision .)" = "$(revision "$package")" ]; then
  export NOVATION_BORINGSSL=$PWD/.build/release/CNIOBoringSSL.build
fi
# A compiler at another path would make everything stale, so the wrapper lives in the folder.
cmp -s deploy/dev/example-cc.sh "$folder/clang" || cp deploy/dev/example-cc.sh "$folder/clang"
NOVATION_CLANG=${CC:-$(dirname "$(realpath "$(command -v swift)")")/clang}
[ -x "$NOVATION_CLANG" ] || NOVATION_CLANG=${CC:-clang}
export NOVATION_CLANG CC=$folder/clang

options=("${places[@]}" --disable-index-store -debug-info-format none "${@:2}")
swift build "${options[@]}" --product taker >&2
echo "$(swift build "${options[@]}" --show-bin-path)/taker"
