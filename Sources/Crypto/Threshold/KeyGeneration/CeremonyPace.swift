// The minimum time of each phase of a key generation whose windows are counted in blocks (TSS-14 of
// docs/spec/cryptography/threshold.md).
//
// A trader can make hundreds of blocks a second, and would so shrink a window to less than a slow validator needs to answer.
// Resharings that keep failing that way end with the group key being replaced.

public import Primitives
public import Wire

/// Prolongs the windows of one key generation, and remembers enough to do the same again after a restart.
public struct CeremonyPace: Hashable, Sendable, WireCodable {
  private static let phases: Int = 4
  /// A window that ends too early gets so many more blocks, as often as it needs.
  private static let extraBlocks: UInt64 = 8
  private static let minimumTimeMax: Int64 = 8 * Duration64.second

  /// The block that started the key generation.
  let start: Height
  private var phase: UInt8
  private var phaseBegan: Timestamp
  /// For each phase, the last block that prolonged it, or 0.
  private var prolongedThrough: [Height] = Array(repeating: 0, count: Self.phases)

  init(of ceremony: KeyGeneration, start: Height, at time: Timestamp) {
    self.start = start
    phase = UInt8(truncatingIfNeeded: ceremony.phaseNumber)
    phaseBegan = time
  }

  /// The minimum time of a phase in epochs of this minimum length, so that all four fit into half an epoch.
  public static func minimumTime(inEpochsOf length: Int64) -> Int64 { min(length / 8, minimumTimeMax) }

  var hasProlonged: Bool { prolongedThrough.contains { $0 > 0 } }

  /// Whether the present phase has yet to last its minimum at `time`, so that its window is still open at any height.
  public func isWithin(minimum: Int64, at time: Timestamp) -> Bool { time < phaseBegan.saturatingAdding(minimum) }

  /// Before the block at `height` ends for `ceremony`: prolongs a window that would close before its minimum time.
  mutating func prolong(_ ceremony: inout KeyGeneration, at height: Height, time: Timestamp, minimum: Int64) {
    guard height >= ceremony.deadline, isWithin(minimum: minimum, at: time),
      prolongedThrough.indices.contains(ceremony.phaseNumber), !Mutant.has(.keyGenerationCountsBlocksOnly)
    else { return }
    prolongedThrough[ceremony.phaseNumber] = height
    ceremony.prolongWindow(by: Self.extraBlocks)
  }

  /// After a block has ended for `ceremony`.
  mutating func follow(_ ceremony: KeyGeneration, at time: Timestamp) {
    guard ceremony.phaseNumber != Int(phase) else { return }
    phase = UInt8(truncatingIfNeeded: ceremony.phaseNumber)
    phaseBegan = time
  }

  /// After a restart: prolongs the window if the block at `height` did.
  func replay(_ ceremony: inout KeyGeneration, at height: Height) {
    guard height >= ceremony.deadline, prolongedThrough.indices.contains(ceremony.phaseNumber),
      height <= prolongedThrough[ceremony.phaseNumber]
    else { return }
    ceremony.prolongWindow(by: Self.extraBlocks)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(start)
    writer.write(phase)
    writer.write(phaseBegan)
    for height in prolongedThrough { writer.write(height) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    start = try reader.readOrdinal()
    phase = try reader.read()
    phaseBegan = try reader.read()
    for place in 0..<Self.phases { prolongedThrough[place] = try reader.readOrdinal() }
  }
}
