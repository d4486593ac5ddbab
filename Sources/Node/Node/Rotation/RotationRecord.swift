// What a node's home holds about a rotation of its identity key in place, in the directory `rotation`.
//
// The command and the node run at the same time, so each file has one writer. The command writes the plan and a copy of the next
// key, which the node needs because a service cannot read /etc/novation. The node writes its progress.

import Glibc
public import Platform
public import Primitives

/// What `novation validator rotate-key` has asked of the node.
public struct RotationPlan: Codable, Equatable, Sendable {
  /// The identity keys in hexadecimal, oldest first. The last one is to replace the one before it. The earlier ones matter
  /// because a service keeps the credential that it was started with, which may be several rotations old.
  private let lineage: [String]
  /// The bond to post under the next key.
  public let bond: Amount
  /// The attestation key to name again, in hexadecimal.
  public let attestationKey: String?
  /// When the next key was generated.
  public let preparedAt: Timestamp
  /// The command has installed the next key, and has nothing left to do.
  public var isFinished: Bool = false

  public init(
    former: PublicKey, next: PublicKey, after earlier: RotationPlan?, bond: Amount, attestationKey: PublicKey?
  ) {
    lineage = (earlier?.lineage.prefix { $0 != former.hex } ?? []) + [former.hex, next.hex]
    self.bond = bond
    preparedAt = Clock.wall
    self.attestationKey = attestationKey?.hex
  }

  public var keys: [PublicKey] { lineage.compactMap { PublicKey(hex: $0) } }
  public var former: PublicKey { keys[keys.count - 2] }
  public var next: PublicKey { keys[keys.count - 1] }

  fileprivate var isWellFormed: Bool { lineage.count >= 2 && keys.count == lineage.count && former != next }
}

/// How far the node has got. There is none until the node first takes up the next key.
public struct RotationProgress: Codable, Equatable, Sendable {
  public enum Stage: String, Codable, Sendable {
    /// The node runs with the next key, which has no seat yet.
    case handingOver
    /// The node has gone back to the former key.
    case returned
    case inForce
  }

  public let stage: Stage
  /// The last final block when the stage began. An earlier state says nothing about what happened since.
  public let height: Height

  public init(_ stage: Stage, at height: Height) {
    self.stage = stage
    self.height = height
  }
}

public struct RotationRecord: Sendable {
  private static let fileBytesMax: Int = 64 << 10

  private let home: String
  private var directory: String { home + "/rotation" }
  private var planPath: String { directory + "/plan" }

  public init(home: String) { self.home = home }

  public func plan() throws -> RotationPlan? {
    guard let plan: RotationPlan = try read(planPath) else { return nil }
    guard plan.isWellFormed else { throw damage(at: planPath) }
    return plan
  }

  public func progress(of plan: RotationPlan) throws -> RotationProgress? { try read(progressPath(of: plan.next)) }

  /// Where the node finds a key that its configuration does not name yet. It is encrypted like the key file.
  func keyPath(of key: PublicKey) -> String { "\(directory)/\(key.hex).key" }

  /// Stores a new plan with its key. The plan comes last, so a crash leaves either all of it or the earlier plan.
  public func begin(_ plan: RotationPlan, key file: KeyFile) throws {
    try FileAccess.asOwner(of: home) {
      try FileAccess.makeDirectory(directory, mode: 0o700)
      try FileAccess.write(Array(file.text().utf8), to: keyPath(of: plan.next), mode: 0o600)
      try ParkedFiles(home: home).createJournal(ofNewKey: plan.next)
      try save(plan)
      let needed = [planPath, keyPath(of: plan.former), keyPath(of: plan.next)]
      for name in FileAccess.names(in: directory) where !needed.contains(directory + "/" + name) {
        unlink(directory + "/" + name)
      }
      ParkedFiles(home: home).discard(except: plan.next)
    }
  }

  public func finish(_ plan: RotationPlan) throws {
    var finished = plan
    finished.isFinished = true
    try FileAccess.asOwner(of: home) { try save(finished) }
  }

  /// Durable when this returns.
  public func save(_ progress: RotationProgress, of plan: RotationPlan) throws {
    try FileAccess.write(Array(JSONText.render(progress).utf8), to: progressPath(of: plan.next), mode: 0o600)
  }

  /// The plan goes first, because nothing else is read without it.
  func remove() {
    unlink(planPath)
    for name in FileAccess.names(in: directory) { unlink(directory + "/" + name) }
    rmdir(directory)
  }

  /// What `novation status` says while a rotation needs the operator's attention.
  public var warning: String? {
    guard let plan = try? plan(), !plan.isFinished, let progress = try? progress(of: plan) else { return nil }
    switch progress.stage {
    case .handingOver: return "this node is handing its seat to its next identity key, and does not vote meanwhile"
    case .returned: return nil
    case .inForce:
      return "the identity key was rotated, but the key file still holds the former one: run `novation validator "
        + "rotate-key` to install the new key, and to carry the bond and the attestation key over"
    }
  }

  private func progressPath(of key: PublicKey) -> String { "\(directory)/\(key.hex).progress" }

  private func save(_ plan: RotationPlan) throws {
    try FileAccess.write(Array(JSONText.render(plan).utf8), to: planPath, mode: 0o600)
  }

  private func read<Value: Decodable>(_ path: String) throws -> Value? {
    guard FileAccess.exists(path) else { return nil }
    guard let value = JSONText.parse(Value.self, try FileAccess.read(path, limit: Self.fileBytesMax)) else {
      throw damage(at: path)
    }
    return value
  }

  private func damage(at path: String) -> NodeError {
    NodeError(
      "\(path) is damaged; see \"Rotation in place\" in docs/spec/operations/keys.md for how to go on without it")
  }
}
