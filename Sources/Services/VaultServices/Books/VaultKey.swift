// How a vault's group key stands to the network's (VAULT-14).
//
// A vault is a succession behind for a block or two after each replacement of a validator, which is routine. One that stays behind
// still obeys validators who have left. One with a key that the network never had obeys a forger.

public import APIModel
public import ChainModel
public import Client
import Ethereum
import Ledger
public import Platform
public import Primitives
import Wire

public enum VaultKey: Equatable, Sendable {
  /// The network's present key, or the one that it has named as its next.
  case present
  /// A retired key, whose successor anybody can give the vault. The time is that of its retirement, if the node still knows it.
  case behind(since: Timestamp?)
  /// A key from which only the guardian can lead on, because a freeze has rolled back its succession.
  case rolledBack
  /// A retired key that named no successor, or one in a vault that follows none.
  case stranded
  /// A key that the network never had.
  case unknown

  private static let timeout: Duration = .seconds(10)
  /// A node may not have stored a recent block yet, or may have joined after it. Even an idle chain makes this many in ten minutes.
  private static let recentBlocks: Height = 600

  /// Pure.
  /// - Parameters:
  ///   - next: The key that the network has named, while its hand-over is still running.
  ///   - isRetired: What the vault says of its own key. Nil for a vault that follows no successions.
  public init(_ key: PublicKey, among keys: KeysDocument, next: PublicKey?, isRetired: Bool?, retiredAt: Timestamp?) {
    let missed = Self.successions(in: keys, from: key)
    if isRetired == true {
      self = .rolledBack
    } else if key.hex == keys.groupKey || key == next {
      self = .present
    } else if missed.isEmpty {
      self = .unknown
    } else if isRetired == nil || missed.contains(where: { $0.certified == nil }) {
      self = .stranded
    } else {
      self = .behind(since: retiredAt)
    }
  }

  /// The survey must come first. The node's answer then has every honest succession that the vault has followed.
  public static func read(of vault: VaultContract, in survey: VaultSurvey, at api: NodeAPI) async throws(CommandFailure)
    -> VaultKey
  {
    let key = survey.report.network.groupKey
    let keys = try await keys(from: key, at: api)
    // A vault that still trusts the chain from before a resumption has that chain's key.
    guard survey.binding == .current, let present = keys.groupKey.flatMap({ PublicKey(hex: $0) }) else {
      return .stranded
    }
    // An open vault's key is never retired there, so the usual pass needs no further read.
    if key == present, !survey.report.isFrozen { return .present }
    let name = RecordName(table: NextKeyRecord.table, key: present.bytes)
    let next = try await api.records([name], atLeast: keys.height, timeout: timeout).values[0]
      .flatMap { try? WireReader.decode(NextKeyRecord.self, from: $0) }
    var retiredAt: Timestamp?
    if let height = successions(in: keys, from: key).first?.activatedAt {
      let block = try? await api.read(BlockDocument.self, at: RequestPath("blocks", String(height)), timeout: timeout)
      retiredAt = block.flatMap { ISO8601.parse($0.timestamp) }
      if retiredAt == nil, keys.height - min(height, keys.height) < recentBlocks { retiredAt = survey.holdings.time }
    }
    let isRetired = try await vault.isRetired(key, at: survey.latest)
    return VaultKey(key, among: keys, next: next?.newKey, isRetired: isRetired, retiredAt: retiredAt)
  }

  /// What leads from a vault's key to the network's, as far as it is certified. Nil if the network never had the key.
  public static func missedSuccessions(from key: PublicKey, at api: NodeAPI) async throws(CommandFailure)
    -> (certified: [CertifiedSuccession], areAll: Bool)?
  {
    let keys = try await keys(from: key, at: api)
    let missed = successions(in: keys, from: key)
    guard !missed.isEmpty || keys.groupKey == key.hex else { return nil }
    let certified = missed.prefix { $0.certified != nil }.map { succession in
      succession.certified.flatMap(Hex.decode).flatMap { try? WireReader.decode(CertifiedSuccession.self, from: $0) }
    }
    guard !certified.contains(nil) else { throw NodeAPI.failure(.malformed("a succession does not decode")) }
    return (certified.compactMap(\.self), certified.count == missed.count)
  }

  private static func keys(from key: PublicKey, at api: NodeAPI) async throws(CommandFailure) -> KeysDocument {
    try await api.read(KeysDocument.self, at: RequestPath("keys").with("from", key.hex), timeout: timeout)
  }

  /// A node of release 0.6.0 lists all successions.
  private static func successions(in keys: KeysDocument, from key: PublicKey) -> ArraySlice<KeysDocument.Succession> {
    keys.successions.drop { $0.oldKey != key.hex }
  }
}
