// SCRUB-1: the damage that any reader of an open file has met, whatever that reader did with the error.

public import Ledger
public import Primitives
import Synchronization

public final class DamageLog: Sendable {
  public enum Site: Hashable, Sendable {
    /// A block, its events or its certificate.
    case block(Height)
    case entry(table: Int, key: [UInt8])
    /// The structure of the file, or a write to it that failed.
    case file
    /// A page of the file's structure that the disk cannot read. Unlike `file`, that may pass.
    case unreadablePage

    init(_ table: Schema, _ key: [UInt8]) {
      let hasHeight = Schema.byHeight.contains(table) && key.count >= 8
      self = hasHeight ? .block(Height(keyBytes: key)) : .entry(table: table.rawValue, key: key)
    }

    public var height: Height? { if case .block(let height) = self { height } else { nil } }

    /// Whether it is derived from the blocks, so that a pass of `LedgerScrub` rebuilds it.
    public var isIndex: Bool { entry.map { Schema.byHash.contains($0.table) } ?? false }

    var entry: (table: Schema, key: [UInt8])? {
      guard case .entry(let table, let key) = self else { return nil }
      return Schema(rawValue: table).map { ($0, key) }
    }
  }

  /// Further damage is noted when it is met again, after some of this is repaired.
  private static let sitesMax: Int = 4096

  private let errors: Mutex<[Site: StoreError]> = Mutex([:])
  let failedValues: FailedValues = FailedValues()

  /// Each message names the file.
  public var sites: [Site: String] { errors.withLock { $0.mapValues(\.message) } }

  /// Returns the error, for the caller to throw.
  @discardableResult public func note(_ error: StoreError, at site: Site) -> StoreError {
    let site = site == .file && error.isUnreadable ? .unreadablePage : site
    errors.withLock { if $0.count < Self.sitesMax, $0[site] == nil { $0[site] = error } }
    return error
  }

  /// Whether the disk failed a read there, as opposed to delivering wrong bytes.
  public func isUnreadable(_ site: Site) -> Bool { errors.withLock { $0[site]?.isUnreadable ?? false } }

  public func clear(_ site: Site) { errors.withLock { $0[site] = nil } }
}

extension StoreError {
  /// Whether stored bytes are wrong or lie on a bad sector, as opposed to a failure of anything else.
  public var isDamage: Bool { isRot || kind == .inconsistent }
}

/// Nil if `read` meets damage.
func unlessDamaged<Value>(_ read: () throws(StoreError) -> Value?) throws(StoreError) -> Value? {
  do throws(StoreError) {
    return try read()
  } catch {
    guard error.isDamage else { throw error }
    return nil
  }
}
