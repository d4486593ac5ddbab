// Merlin transcripts (https://merlin.cool), which turn an interactive proof into one that anybody can check.

/// A running hash of labelled public messages. Each challenge depends on every message and challenge before it.
public struct Transcript: Sendable {
  private var strobe: Strobe = Strobe(protocol: "Merlin v1.0")

  /// `label` names the application, so that its proofs are valid nowhere else.
  public init(label: String) { append("dom-sep", Array(label.utf8)) }

  /// `message` is shorter than 4 GiB.
  public mutating func append(_ label: String, _ message: [UInt8]) {
    frame(label, count: message.count)
    strobe.absorb(message, as: .data)
  }

  public mutating func append(_ label: String, number: UInt64) {
    append(label, withUnsafeBytes(of: number.littleEndian) { Array($0) })
  }

  public mutating func challenge(_ label: String, count: Int) -> [UInt8] {
    frame(label, count: count)
    return strobe.squeeze(count: count)
  }

  private mutating func frame(_ label: String, count: Int) {
    let length: [UInt8] = withUnsafeBytes(of: UInt32(count).littleEndian) { Array($0) }
    strobe.absorb(Array(label.utf8) + length, as: .metadata)
  }
}

/// The three operations of STROBE-128, version 1.0.2, that Merlin uses.
private struct Strobe: Sendable {
  /// The flags of meta-AD, AD and PRF.
  enum Operation: UInt8 {
    case metadata = 0x12
    case data = 0x02
    case output = 0x07
  }

  private static let rate: Int = 166

  private var state: KeccakState = KeccakState()
  private var position: Int = 0
  /// One more than the position at which the present operation began; zero if it began in an earlier block.
  private var operationStart: UInt8 = 0

  init(protocol name: String) {
    let header: [UInt8] = [1, UInt8(Self.rate + 2), 1, 0, 1, 96] + Array("STROBEv1.0.2".utf8)
    for (index, byte) in header.enumerated() { state.xor(byte, at: index) }
    state.permute()
    absorb(Array(name.utf8), as: .metadata)
  }

  mutating func absorb(_ bytes: [UInt8], as operation: Operation) {
    begin(operation)
    for byte in bytes { absorb(byte) }
  }

  mutating func squeeze(count: Int) -> [UInt8] {
    begin(.output)
    if position != 0 { endBlock() }
    return (0..<count).map { _ in
      // Absorbing a byte into itself clears it, as the operation requires.
      let byte: UInt8 = state[position]
      absorb(byte)
      return byte
    }
  }

  private mutating func begin(_ operation: Operation) {
    let previousStart: UInt8 = operationStart
    operationStart = UInt8(position + 1)
    absorb(previousStart)
    absorb(operation.rawValue)
  }

  private mutating func absorb(_ byte: UInt8) {
    state.xor(byte, at: position)
    position += 1
    if position == Self.rate { endBlock() }
  }

  private mutating func endBlock() {
    state.xor(operationStart, at: position)
    state.xor(0x04, at: position + 1)
    state.xor(0x80, at: Self.rate + 1)
    state.permute()
    (position, operationStart) = (0, 0)
  }
}
