// The home of a one-validator network that has run once, for tests that rearrange it with shell commands and then run the
// executable as an unprivileged user. Needs root.

import Glibc
import Testing

@testable import NetworkFixtures

struct OperatorHome {
  static let isAvailable: Bool = geteuid() == 0 && Program.exists
  /// Whether a test may have mounts of its own.
  static let canMount: Bool = isAvailable && Program.runTool(["unshare", "--mount", "true"]).code == 0

  private let folder: TemporaryFolder
  /// Where `reset` puts the home. It is also the user's `HOME`.
  var path: String { folder.path("h") }

  /// What every script can call. The executable is passed as a descriptor, since the user may not be able to reach its path.
  private static let functions: String = #"""
    exec 9<"$0"
    export HOME="$1/h" NO_COLOR=1
    user='setpriv --reuid 65534 --regid 65534 --clear-groups'
    novation() { $user /proc/self/fd/9 "$@"; }
    as_root() { /proc/self/fd/9 "$@"; }
    put() { sed -i "s|^$1 = .*|$1 = \"$2\"|" "$HOME/novation.toml"; }
    rewrite() { f=$1; shift; "$@" <"$f" >"$f.new" && cat "$f.new" >"$f" && rm "$f.new"; }
    crlf() { sed 's/$/\r/'; }
    bom() { printf '\357\273\277'; crlf; }
    utf16() { printf '\377\376'; crlf | iconv -f UTF-8 -t UTF-16LE; }
    read_only() { mount --bind "$1" "$1" && mount -o remount,bind,ro "$1"; }
    listing() { find "$1" -printf '%p %y %m %U %s %T@\n' | sort; }
    launch() {
      log=$(mktemp -p "$HOME/..")
      $user /proc/self/fd/9 start "$@" 2>"$log" &
      node=$!
      for _ in $(seq 3000); do
        api=${socket:-$HOME/novation.sock}
        if [ -S "$api" ] && novation status --socket "$api" >/dev/null 2>&1; then return; fi
        kill -0 $node 2>/dev/null || break
        sleep 0.05
      done
      kill -9 $node 2>/dev/null || true
      cat "$log" >&2
      return 1
    }
    halt() { kill $node; wait $node; }
    cd "$HOME" 2>/dev/null
    set -e

    """#

  init() throws {
    folder = try #require(TemporaryFolder())
    chmod(folder.directory, 0o755)
    let made: Program.Result = run(
      #"""
      install -d -o 65534 -g 65534 -m 700 "$HOME"
      cd "$HOME"
      novation init --home . --unencrypted --listen 127.0.0.1:0
      key=$(sed -n 's/^public = //p' keys/identity.key)
      novation genesis create genesis.json --name t --network test --custodian "$key" --listing-authority "$key"
      novation genesis add genesis.json --validator a --key "$key" --address 127.0.0.1:1
      launch --config novation.toml
      for _ in $(seq 3000); do novation query certificate --socket novation.sock >/dev/null 2>&1 && break; sleep 0.05; done
      halt
      cp -a "$HOME" ../original
      """#)
    try #require(made.code == 0, made.summary)
  }

  /// The secret line's value in the identity key file.
  var secret: String { String(folder.read("original/keys/identity.key").dropLast().suffix(64)) }

  /// Runs a script as root in the home, and stops it at the first command that fails.
  func run(_ script: String, ownMounts: Bool = false) -> Program.Result {
    let shell: [String] = ["sh", "-c", Self.functions + script, Program.path ?? "", folder.directory]
    return Program.runTool((ownMounts ? ["unshare", "--mount"] : []) + shell)
  }

  /// Makes the home as it was, then runs `script` in it.
  func reset(then script: String, ownMounts: Bool = false) -> Program.Result {
    let fresh: String = #"cd "$1"; rm -rf h x; cp -a original h; install -d -o 65534 -g 65534 x; cd h"#
    return run(fresh + "\n" + script, ownMounts: ownMounts)
  }

  func remove() { folder.remove() }
}
