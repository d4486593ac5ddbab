// The cut of a block that orders nothing.

extension LaneCut {
  /// The same tips without their proofs, which a tip that does not advance must not carry (D4).
  public var repeated: LaneCut {
    var cut: LaneCut = LaneCut()
    for tip in tips { cut.append(LaneTip(point: tip.point)) }
    return cut
  }
}
