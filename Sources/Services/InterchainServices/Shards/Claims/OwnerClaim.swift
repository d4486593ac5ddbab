// An owner's claim from an archive, checked against the anchor.

public import Client
import Interchain
import Ledger
import Platform
public import Primitives
public import Shards
import Synchronization
import Wire

public struct OwnerClaim: Sendable {
  /// A `.claim` while the shard has no payouts, and an `.exit` afterwards.
  public let action: ShardAction
  /// All that the claim proves, including what has been paid.
  public let total: Amount
  public let paid: Amount

  public var unpaid: Amount { max(0, total &- paid) }

  /// Asks the sources in turn. Nil if none has a claim and at least one says that there is none, which cannot be proven.
  public static func fetch(
    for owner: AccountID, shard: Digest, from sources: ArchiveSources, anchor: NodeAPI, timeout: Duration
  ) async throws -> OwnerClaim? {
    let reader: AnchorReader = AnchorReader(timeout: timeout) { anchor }
    // A source that cannot be checked is not to blame for an unreachable anchor.
    _ = try await reader.view(of: shard)
    let fallback: Fallback = Fallback()
    do {
      return try await sources.first("a claim") { (client: HTTPClient) in
        let reply: HTTPReply = try await client.send(
          .get(RequestPath("claims", owner.hex).description), timeout: timeout)
        guard reply.status == 200 else {
          let refusal: ArchiveFault = ArchiveSources.refusal(reply)
          if refusal.description == ClaimDesk.nothingToClaim { fallback.note(nil) }
          throw refusal
        }
        let action: ShardAction = try WireReader.decode(ShardAction.self, from: reply.body)
        let view: AnchorView = try await reader.view(of: shard)
        let total: Amount = try await provenTotal(of: action, owner: owner, view: view, reader: reader)
        let paid: [Amount] = try await reader.paid(to: [owner], by: shard)
        let claim: OwnerClaim = OwnerClaim(action: action, total: total, paid: paid[0])
        guard case .claim(let home) = action, home.checkpoint < view.accepted else { return claim }
        fallback.note(claim)
        throw ArchiveFault("its claim is not of the newest checkpoint")
      }
    } catch {
      guard let answer: OwnerClaim? = fallback.answer.withLock({ $0 }) else { throw error }
      return answer
    }
  }

  /// The best answer that is not a claim under the newest root: an older claim, or else that there is none.
  private final class Fallback: Sendable {
    let answer: Mutex<OwnerClaim??> = Mutex(nil)

    func note(_ claim: OwnerClaim?) {
      answer.withLock { if claim?.total ?? 0 >= $0??.total ?? 0 { $0 = .some(claim) } }
    }
  }

  private static func provenTotal(
    of action: ShardAction, owner: AccountID, view: AnchorView, reader: AnchorReader
  ) async throws -> Amount {
    switch action {
    case .claim(let claim) where claim.shard == view.record.id && claim.owner == owner && view.record.payouts == nil:
      let kept: CheckpointRecord? = try await reader.read([.checkpoint(claim.shard, number: claim.checkpoint)])[0]
      if kept?.phase == .accepted, let root = kept?.checkpoint?.stateRoot, claim.isProven(under: root) {
        return claim.sentHome
      }
    case .exit(let claim) where claim.shard == view.record.id && claim.payout.owner == owner:
      if let root = view.record.payouts, claim.path.verify(claim.payout.leaf, root: root) {
        return claim.payout.entitlement
      }
    default: break
    }
    throw ArchiveFault("its claim does not match the anchor's records")
  }
}
