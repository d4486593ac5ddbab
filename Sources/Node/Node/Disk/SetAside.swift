// Names for files and folders that are moved aside, so that none replaces an earlier one.

import Platform
import Primitives

public enum SetAside {
  /// The label and the time in seconds, or the first later second that none of these paths has taken.
  public static func suffix(_ label: String, for paths: String...) -> String {
    var second = Clock.wall / Duration64.second
    while paths.contains(where: { FileAccess.exists("\($0)\(label)\(second)") }) { second += 1 }
    return "\(label)\(second)"
  }
}
