// Everything that a node needs in order to join a running network. `InvitationFile` gives it the form of a text.

public import Primitives
import Sodium
public import Wire

/// An invitation is not signed, since its reader knows no key to check it with. It is trusted because of where it came from, and
/// its fingerprint lets two people confirm that.
public struct Invitation: Hashable, Sendable, WireCodable {
  /// The settings that all validators of a network should share, as the inviting node has them.
  public struct Seat: Hashable, Sendable {
    /// OBS-11: the identity keys of the gateways.
    public var gateways: [PublicKey]
    public var gatewayTransactionsPerSecond: Int64
    /// PACE-7: in nanoseconds, and zero for none.
    public var minimumBlockInterval: Int64

    public init(gateways: [PublicKey], gatewayTransactionsPerSecond: Int64, minimumBlockInterval: Int64) {
      self.gateways = gateways
      self.gatewayTransactionsPerSecond = gatewayTransactionsPerSecond
      self.minimumBlockInterval = minimumBlockInterval
    }
  }

  private static let genesisBytesMax: Int = 64 << 20
  private static let gatewaysMax: Int = 1 << 16

  public var point: TrustPoint
  /// The genesis file, as JSON.
  public var genesis: [UInt8]
  public var seat: Seat

  public init(point: TrustPoint, genesis: [UInt8], seat: Seat) {
    self.point = point
    self.genesis = genesis
    self.seat = seat
  }

  /// Covers all of its content.
  public var digest: Digest { Blake2b.hash(domain: "novation/invitation/v1", wireBytes) }

  /// The first 80 bits of the digest, to be read aloud, such as `5f1c-9e02-77ab-03d4-c6e1`.
  public var fingerprint: String {
    let digits = digest.hex
    return stride(from: 0, to: 20, by: 4).map { String(digits.dropFirst($0).prefix(4)) }.joined(separator: "-")
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(point)
    writer.write(UInt32(truncatingIfNeeded: genesis.count))
    writer.write(raw: genesis)
    writer.write(seat.gateways)
    writer.write(seat.gatewayTransactionsPerSecond)
    writer.write(seat.minimumBlockInterval)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    point = try TrustPoint(from: &reader)
    genesis = try reader.read(raw: try reader.readCount(limit: Self.genesisBytesMax))
    seat = Seat(
      gateways: try reader.readArray(limit: Self.gatewaysMax), gatewayTransactionsPerSecond: try reader.read(),
      minimumBlockInterval: try reader.read())
  }
}
