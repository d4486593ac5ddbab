// A snapshot of the node's health for the service manager's status line and watchdog.

import Primitives

/// Where a node stands, in numbers that cost nothing to read.
public struct Vitality: Sendable {
  /// A write that takes longer than this, in nanoseconds, is stuck.
  static let longestWrite = 10 * Duration64.second

  var height: Height
  var view: View
  var peers: Int
  var others: Int
  var isBehind: Bool
  var isAmnesiac: Bool
  var isInFallback: Bool
  /// It has not been given the place of its key yet (DUP-3).
  var isWaiting: Bool
  var isHalted: Bool
  /// How long the oldest unfinished write has taken.
  var oldestWrite: Int64

  /// Whether the watchdog is fed. A node without a quorum in reach makes sense: starting it again would not help.
  public var makesSense: Bool { !isHalted && oldestWrite < Self.longestWrite }

  /// The line that `systemctl status` shows.
  public var line: String {
    var line = "height \(height), view \(view), \(peers) of \(others) peers"
    if oldestWrite >= Self.longestWrite {
      line += ", waiting for the disk for \(oldestWrite / Duration64.second) s"
    } else if isWaiting {
      line += ", waiting for the duplicate-instance check"
    } else if isBehind {
      line += ", catching up"
    } else if isAmnesiac {
      line += ", votes withheld"
    } else if isInFallback {
      line += ", fallback active"
    }
    return line
  }
}
