// A snapshot of the node's health for the service manager's status line and watchdog.

import Platform
import Primitives

/// Where a node stands, in numbers that cost nothing to read.
public struct Vitality: Sendable {
  /// A write that is still at work after this many nanoseconds, on a disk that answers, will never end. The longest honest one
  /// is the first prune of a large ledger, which checks every page.
  static let longestWrite: Int64 = Duration64.hour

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
  var hasChainEnded: Bool = false
  var stall: DiskStall?
  /// How long the oldest unfinished write has taken.
  var oldestWrite: Int64

  /// Whether the watchdog is fed. A node without a quorum in reach, or whose disk does not answer, makes sense: starting it
  /// again would not help.
  public var makesSense: Bool { !isHalted && (stall != nil || oldestWrite < Self.longestWrite) }

  /// The line that `systemctl status` shows.
  public var line: String {
    var line = "height \(height), view \(view), \(peers) of \(others) peers"
    if let stall {
      line += ", \(stall.text)"
    } else if hasChainEnded {
      line += ", \(ChainEnd.prefix)"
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
