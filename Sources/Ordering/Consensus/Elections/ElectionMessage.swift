// What validators say during an election, apart from the candidates themselves.

public import Primitives
public import Wire

/// Only a Call is signed. The session authenticates the sender, and nobody relays these messages.
public struct ElectionMessage: WireCodable, Hashable, Sendable {
  public enum Content: Hashable, Sendable {
    /// ASYNC-3: the sender waits for an election.
    case call(Call)
    /// ASYNC-4: the sender holds the receiver's candidate, and has judged it.
    case have
    /// ASYNC-5: Q validators have answered Have to the sender.
    case ready
    /// ASYNC-5: the sender's share of the coin with this key.
    case share(key: PublicKey, [UInt8])
    /// ASYNC-6: the sender had no acceptable candidate of this leader when it learned the coin.
    case missing(leader: ValidatorIndex)
  }

  /// A point and a proof of two scalars.
  public static let shareBytes: Int = 96

  public var view: View
  public var content: Content

  public init(view: View, _ content: Content) {
    self.view = view
    self.content = content
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(view)
    switch content {
    case .call(let call):
      writer.write(UInt8(1))
      writer.write(call)
    case .have: writer.write(UInt8(2))
    case .ready: writer.write(UInt8(3))
    case .share(let key, let share):
      writer.write(UInt8(4))
      writer.write(key)
      writer.write(bytes: share)
    case .missing(let leader):
      writer.write(UInt8(5))
      writer.write(leader)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    view = try reader.readOrdinal()
    switch try reader.read(UInt8.self) {
    case 1: content = .call(try Call(from: &reader))
    case 2: content = .have
    case 3: content = .ready
    case 4: content = .share(key: try reader.readBytes32(), try reader.readBytes(limit: Self.shareBytes))
    case 5: content = .missing(leader: try reader.read())
    default: throw reader.invalid("election message")
    }
  }
}
