// What became of an envelope, as its receipt and its last event say.

public import Primitives
public import Wire

public enum SealState: UInt8, CaseIterable, Sendable, WireByte {
  /// Its batch was decrypted. The rest of the receipt says what the body did.
  case opened = 0
  /// It left the queue unread, because it expired or its key went out of use.
  case dropped = 1
  /// SEAL-10: its batch was given up. It did not execute, but may have been read.
  case abandoned = 2
  /// SEAL-5: its payload failed the stateless check, so it paid and never joined the queue.
  case refused = 3
}

/// The part of a receipt that only an envelope has.
public struct SealOutcome: Hashable, Sendable, WireCodable {
  public var state: SealState
  /// Nil if it was refused.
  public var queuedHeight: Height?
  /// Nil if it was in no batch.
  public var closedHeight: Height?
  /// Nil unless it was opened.
  public var openedHeight: Height?
  /// What it paid in the end: zero after a refund.
  public var fee: Amount

  public init(
    state: SealState, queuedHeight: Height? = nil, closedHeight: Height? = nil, openedHeight: Height? = nil, fee: Amount
  ) {
    self.state = state
    self.queuedHeight = queuedHeight
    self.closedHeight = closedHeight
    self.openedHeight = openedHeight
    self.fee = fee
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(state)
    for height in [queuedHeight, closedHeight, openedHeight] {
      writer.write(height != nil)
      if let height { writer.write(height) }
    }
    writer.write(fee)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    state = try SealState(from: &reader)
    queuedHeight = try reader.readBool() ? reader.readOrdinal() : nil
    closedHeight = try reader.readBool() ? reader.readOrdinal() : nil
    openedHeight = try reader.readBool() ? reader.readOrdinal() : nil
    fee = try reader.read()
  }
}
