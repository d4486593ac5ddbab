// Whole replicas in a long fallback, with the coin of a real ceremony (docs/spec/protocol/asynchrony.md).

import Clearing
import CommitteeKey
import Consensus
import Execution
import Gossip
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import SealQueue
import Sodium
import Testing
import Threshold
import Wire

extension PeerMessage {
  fileprivate var unbound: PeerMessage { if case .bound(_, let message) = self { message } else { self } }

  fileprivate var candidate: Candidate? {
    if case .consensus(.candidate(let candidate)) = unbound { candidate } else { nil }
  }
}

@Suite struct ProposerTests {
  private static let keys = (1...4).map { Cluster.key(UInt8($0)) }

  private func candidate(by leader: ValidatorIndex) -> Header {
    var header = Proposal.genesis(chain: .zero).header
    (header.view, header.leader) = (9, leader)
    header.extensionSlot = Header.extensionSlot(under: .newest, isCandidate: true)
    return header
  }

  @Test func aCandidateIsItsProposersAndNeverNamesAStranger() {
    let committee = Committee(chain: .zero, epoch: 0, keys: Self.keys)
    for leader in ValidatorIndex(0)..<4 { #expect(committee.proposer(of: candidate(by: leader)) == leader) }
    #expect(committee.proposer(of: candidate(by: 4)) == committee.leader(of: 9))
  }

  @Test func version1IgnoresTheMarkOfACandidate() {
    let committee = Committee(chain: .zero, epoch: 0, keys: Self.keys, protocolRules: ProtocolRules(version: 1))
    let header = candidate(by: (committee.leader(of: 9) + 1) % 4)
    #expect(committee.proposer(of: header) == committee.leader(of: 9))
  }
}
