// Where all secrets of one start of a node come from that are not kept: TSS-4.

public import Sodium

/// A reference, so that a copy of a node's state never draws a seed twice.
public final class SeedSource {
  private var seed: SecretBytes
  private var drawn: UInt64 = 0

  /// - Parameter seed: 32 random bytes, fresh for this start.
  public init(_ seed: SecretBytes) {
    precondition(seed.count == 32)
    self.seed = seed
  }

  /// 32 bytes that nothing else gets.
  public func draw() -> SecretBytes {
    drawn &+= 1
    return seed.derived("novation/seed/v1", counter: drawn)
  }

  /// As `draw`, and then replaces its own seed by a hash of it. Once the caller has wiped the result, this node's memory no
  /// longer determines it.
  public func drawAndRatchet() -> SecretBytes {
    defer { seed = seed.derived("novation/seed-ratchet/v1", counter: 0) }
    return draw()
  }

  /// A number for a start of signing, not secret and not zero.
  public func drawBootId() -> UInt64 {
    draw().withBytes { $0.loadUnaligned(as: UInt64.self) } >> 2 | 1
  }
}
