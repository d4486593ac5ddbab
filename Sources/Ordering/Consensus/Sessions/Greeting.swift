// The first words of a session, inside its handshake: which version of the protocol each side runs, and whose session it is.
//
// V15  Each side says the newest version of the protocol that it runs. Nodes at most one version apart talk to each other, in
//      the messages of the lower one; others end the session. So the hosts of a network are upgraded one after the other.
//
// The handshake authenticates what both say, so nobody between them makes two nodes speak an older version than they can.
// What a later version adds to a greeting follows after what is here, and is not read by this one.

public import Primitives
public import Wire

public struct Greeting: Hashable, Sendable, WireCodable {
  /// The newest version that the sender runs.
  public var newest: ProtocolVersion
  /// DUP-1; nil for one that need not wait for its place.
  public var life: LifeState?

  public init(newest: ProtocolVersion, life: LifeState?) {
    self.newest = newest
    self.life = life
  }

  /// V15
  public func canTalk(to other: Greeting) -> Bool { max(newest, other.newest) - min(newest, other.newest) <= 1 }

  public func encode(to writer: inout WireWriter) {
    writer.write(newest)
    writer.write(life)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    newest = try reader.read()
    life = try reader.readOptional()
  }

  /// Of what the other side said; nil where that is no greeting.
  public init?(heard bytes: [UInt8]) {
    var reader = WireReader(bytes)
    guard let greeting = try? Greeting(from: &reader) else { return nil }
    self = greeting
  }
}
