// A validator's request for an election, and the lower bound that such requests put on a candidate's timestamp (ASYNC-3).

public import Primitives
public import Sodium
public import Wire

/// "I am in this view, and my clock reads this." The view and the committee are signed, but travel outside.
public struct Call: WireCodable, Hashable, Sendable {
  public var caller: ValidatorIndex
  public var clock: Timestamp
  public var signature: Signature

  /// `committee` is the hash of the validator set, which covers the chain and the committee's number.
  public init(by caller: ValidatorIndex, clock: Timestamp, in view: View, committee: Digest, signer: Signer) {
    self.caller = caller
    self.clock = clock
    signature = signer.sign(Self.signingBytes(clock: clock, view: view, committee: committee))
  }

  /// `keys` are the committee's identity keys.
  public func verify(in view: View, committee: Digest, keys: [PublicKey], scheme: SignatureScheme) -> Bool {
    guard Int(caller) < keys.count else { return false }
    return scheme.verify(
      signature, Self.signingBytes(clock: clock, view: view, committee: committee), by: keys[Int(caller)])
  }

  private static func signingBytes(clock: Timestamp, view: View, committee: Digest) -> [UInt8] {
    var writer: WireWriter = WireWriter(capacity: 80)
    writer.write("novation/call/v2")
    writer.write(committee)
    writer.write(view)
    writer.write(clock)
    return writer.bytes
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(caller)
    writer.write(clock)
    writer.write(signature)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    caller = try reader.read()
    clock = try reader.read()
    signature = try reader.readSignature()
  }
}
