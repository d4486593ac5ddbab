// FORK-1: what peers say is final, kept until the host can compare it with the ledger. Nothing here is verified yet.

public import Consensus
import Primitives

/// A peer's word that a block is final.
public struct FinalityClaim: Sendable {
  /// More headers than this are not worth the memory. An honest peer has a certificate for nearly every block.
  static let headersMax: Int = 256

  public let certificate: Certificate
  /// Consecutive headers up to the certificate's block. Empty if the peer sent only the certificate.
  public let headers: [Header]

  public init(certificate: Certificate, headers: [Header] = []) {
    self.certificate = certificate
    self.headers = headers
  }
}

/// Holds at most two claims of each sender, so that a false one keeps out no claim of anybody else.
struct FinalityClaims {
  private static let claimsMax: Int = 2 * NetworkLimits.maxValidators

  /// Oldest first.
  private var waiting: [(peer: ValidatorIndex, claim: FinalityClaim)] = []

  /// A claim is not replaced by a later one, because a peer that stays ahead would otherwise never be checked.
  mutating func note(_ claim: FinalityClaim, from peer: ValidatorIndex) {
    guard claim.certificate.provesFinality, claim.headers.count <= FinalityClaim.headersMax else { return }
    let place = waiting.firstIndex { $0.peer == peer && $0.claim.headers.isEmpty == claim.headers.isEmpty }
    if let place {
      if claim.certificate.view < waiting[place].claim.certificate.view { waiting[place].claim = claim }
    } else if waiting.count < Self.claimsMax {
      waiting.append((peer, claim))
    }
  }

  /// Removes the oldest claim that a chain which ends with `head` can confirm or refute. Headers go first, because they are
  /// only kept if they did not fit.
  mutating func takeNext(decidedBy head: Header) -> FinalityClaim? {
    let place =
      waiting.firstIndex { $0.claim.headers.first.map { $0.height <= head.height + 1 } ?? false }
      ?? waiting.firstIndex { $0.claim.headers.isEmpty && $0.claim.certificate.view <= head.view }
    return place.map { waiting.remove(at: $0).claim }
  }
}
