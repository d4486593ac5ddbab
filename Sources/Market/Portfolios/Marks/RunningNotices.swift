/// The margin rules that traders have been told of, and that cannot hurt them yet.
///
/// When an upgrade raises margins, the new rule applies to the initial margin at once, so nobody adds risk under the old
/// one. It can cause a margin call only after a notice, which gives traders time to close positions or to pay in. A
/// network that was founded with a rule never has a notice for it.
public struct RunningNotices: Hashable, Sendable {
  /// Whether the maintenance margin still leaves out the losses between scenarios (MARGIN-5).
  public let ofFloor: Bool
  /// Whether accounts are still spared the stop level (STOP-9).
  public let ofStopLevel: Bool
  /// Whether the maintenance margin still leaves out the shapes of single smiles (MARGIN-9).
  public let ofSmileShapes: Bool

  public init(ofFloor: Bool = false, ofStopLevel: Bool = false, ofSmileShapes: Bool = false) {
    self.ofFloor = ofFloor
    self.ofStopLevel = ofStopLevel
    self.ofSmileShapes = ofSmileShapes
  }
}
