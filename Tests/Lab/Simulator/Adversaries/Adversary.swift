// What a Byzantine validator is: a whole replica with the validator's own key, and somebody who decides what of it
// leaves the machine. It never signs with another's key.

import Consensus
import Execution
import Primitives
import Replica
import Sodium
import Threshold
import Wire

/// The named adversaries, one file each.
public enum AdversaryKind: String, CaseIterable, Sendable {
  case equivocatingLeader, doubleVoter, silentLeader, lateLeader, amnesiac, staleReplayer, laneWithholder
  case selectiveSender, syncLiar, malformedSender, fieldMutator, priceLiar, rewindingLeader
  case badShareSigner, silentSigner, selectiveSigner, commitmentForger
  case badDealer, falseComplainer, staleDealer
  case chainForger, laneForker, readLiar
  case versionForger, stateLiar
  case blockStuffer
  case badRepairHelper
  case lateVoter, backdatingLeader
  case voteWithholder
  case probeFlooder
  case linkLiar
  case gapStretcher
  case leaderNamer
  case frontRunner, bundleWithholder, bundleForger, laneOverflower
  case surfaceLiar
  case candidateEquivocator, candidateBackdater, callForger, candidatePostdater, dataWithholder
  case coinForger, coinWithholder, electionLiar, earlyNullifier, partialLeader, electionFlooder
  case keyWithholder, dealingWithholder, acknowledgementWithholder, proofWithholder
  case phaseAlternator, handoverSpoiler, ceremonyReplayer
  case planSpoiler
  case refusalForger
  case successionForger

  /// They are honest except in a hand-over.
  public static let ofHandovers: [AdversaryKind] = [
    .keyWithholder, .dealingWithholder, .acknowledgementWithholder, .proofWithholder, .phaseAlternator,
    .handoverSpoiler, .ceremonyReplayer, .refusalForger, .successionForger,
  ]
  /// They are honest except in elections.
  public static let ofElections: [AdversaryKind] = [
    .candidateEquivocator, .candidateBackdater, .callForger, .candidatePostdater, .dataWithholder, .coinForger,
    .coinWithholder, .electionLiar, .earlyNullifier, .partialLeader, .electionFlooder,
  ]
  static let ofSigning: [AdversaryKind] = [
    .badShareSigner, .silentSigner, .selectiveSigner, .commitmentForger, .badDealer, .falseComplainer, .staleDealer,
  ]
  static let ofSealing: [AdversaryKind] = [
    .frontRunner, .bundleWithholder, .bundleForger, .badDealer, .falseComplainer, .staleDealer, .lateLeader,
  ]
  /// Those that need no group key, as the swarm draws them. What came later is not among them: the seeds that are written
  /// down would mean other runs.
  static let ofAgreement = Array(allCases.prefix { $0 != .badShareSigner })

  func make(_ tools: AdversaryTools) -> any Adversary {
    switch self {
    case .equivocatingLeader: EquivocatingLeader(tools)
    case .doubleVoter: DoubleVoter(tools)
    case .silentLeader: SilentLeader()
    case .lateLeader: LateLeader()
    case .amnesiac: Amnesiac()
    case .staleReplayer: StaleReplayer(tools)
    case .laneWithholder: LaneWithholder(tools)
    case .selectiveSender: SelectiveSender(tools)
    case .syncLiar: SyncLiar()
    case .malformedSender: MalformedSender(tools)
    case .fieldMutator: FieldMutator(tools)
    case .priceLiar: PriceLiar()
    case .surfaceLiar: SurfaceLiar()
    case .badShareSigner: BadShareSigner(tools)
    case .silentSigner: SilentSigner()
    case .selectiveSigner: SelectiveSigner(tools)
    case .commitmentForger: CommitmentForger(tools)
    case .planSpoiler: PlanSpoiler(tools)
    case .badRepairHelper: BadRepairHelper(tools)
    case .badDealer: BadDealer(tools)
    case .falseComplainer: FalseComplainer(tools)
    case .staleDealer: StaleDealer(tools)
    case .rewindingLeader: RewindingLeader(tools)
    case .chainForger: ChainForger(tools)
    case .laneForker: LaneForker(tools)
    case .readLiar: ReadLiar(tools)
    case .blockStuffer: BlockStuffer(tools)
    case .versionForger: VersionForger(tools)
    case .stateLiar: StateLiar(tools)
    case .linkLiar: LinkLiar(tools)
    case .probeFlooder: ProbeFlooder()
    case .leaderNamer: LeaderNamer(tools)
    case .lateVoter: LateVoter()
    case .voteWithholder: VoteWithholder()
    case .backdatingLeader: BackdatingLeader(tools)
    case .gapStretcher: GapStretcher(tools)
    case .frontRunner: FrontRunner(tools)
    case .bundleWithholder: BundleWithholder(tools)
    case .bundleForger: BundleForger(tools)
    case .laneOverflower: LaneOverflower(tools)
    case .candidateEquivocator: CandidateForger(tools, .equivocation)
    case .candidateBackdater: CandidateForger(tools, .backdated)
    case .callForger: CandidateForger(tools, .falseCalls)
    case .candidatePostdater: CandidateForger(tools, .postdated)
    case .dataWithholder: CandidateForger(tools, .unavailable)
    case .coinForger: CoinForger(tools)
    case .coinWithholder: CoinWithholder()
    case .electionLiar: ElectionLiar(tools)
    case .earlyNullifier: EarlyNullifier(tools)
    case .partialLeader: PartialLeader(tools)
    case .electionFlooder: ElectionFlooder(tools)
    case .keyWithholder: HandoverSaboteur(tools, .silence(.keys))
    case .dealingWithholder: HandoverSaboteur(tools, .silence(.dealing))
    case .acknowledgementWithholder: HandoverSaboteur(tools, .silence(.complaints))
    case .proofWithholder: HandoverSaboteur(tools, .silence(.proofs))
    case .phaseAlternator: HandoverSaboteur(tools, .alternation)
    case .handoverSpoiler: HandoverSaboteur(tools, .badShares)
    case .ceremonyReplayer: HandoverSaboteur(tools, .replay)
    case .refusalForger: HandoverSaboteur(tools, .forgedRefusals)
    case .successionForger: SuccessionForger(tools)
    }
  }
}

/// Its own key and chance.
struct AdversaryTools {
  let index: ValidatorIndex
  let committee: Committee
  let signer: Signer
  var random: SeededRandom

  /// What the batches of its committee's lanes are signed for.
  var laneChain: Digest { Committee.laneChain(committee.chain, committee.epoch) }

  func signed(_ vote: Vote) -> Vote { vote.signed(by: signer, committee: committee) }

  /// The proposal with another header, signed.
  func signed(_ proposal: Proposal, header: Header) -> Proposal {
    let hash = header.hash(chain: committee.chain)
    var other = proposal
    other.header = header
    let rules: ProtocolRules = committee.protocolRules
    other.signature = signer.sign(
      header.isCandidate(under: rules)
        ? Header.candidateSigningBytes(of: hash) : Header.signingBytes(of: hash, under: rules))
    return other
  }
}

/// What it sees of the world when it speaks.
struct AdversaryView {
  let now: Instant
  let wall: Timestamp
  /// The view its own replica is in.
  let view: View
  /// D of an honest node.
  let delay: Instant
  /// The key generation under way in its own replica's final state.
  @Boxed var keys: KeyGeneration?
  /// The same for the sealing key and the coin key.
  @Boxed var sealingKeys: KeyGeneration?
  @Boxed var coinKeys: KeyGeneration?
  /// The succession that waits for the old key's certificate in that state.
  @Boxed var succession: KeySuccession?

  func generation(of ceremony: Digest) -> KeyGeneration? {
    [keys, sealingKeys, coinKeys].first { $0?.ceremony.id == ceremony } ?? nil
  }
}

/// What it says to one peer, after a delay.
struct Lie {
  let bytes: [UInt8]
  let to: ValidatorIndex
  var delay: Instant = 0
}

protocol Adversary: AnyObject {
  /// Its replica would say this to one peer; what is appended is said instead.
  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at view: AdversaryView, into lies: inout [Lie])
  /// Somebody says this to it; what is appended is said at once.
  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie])
  /// It may act on a message through its own machine. Returns how much later its replica gets the message.
  func intercepts(_ bytes: [UInt8], from sender: ValidatorIndex, at host: SimulatedHost, _ simulation: Simulation)
    -> Instant
  /// Messages leave before what they promise is durable.
  var liesAboutSync: Bool { get }
  /// Every restart finds an empty journal and says nothing about it.
  var forgetsVotes: Bool { get }
  /// Its prices, in hundredths of the true ones.
  var priceFactor: Int64 { get }
  /// What it reports in place of an expiry's true volatilities.
  func reported(volatilities: [Int64], in round: UInt64) -> [Int64]
  /// What it puts into its lane after each observation.
  func extraLaneEntries() -> [[UInt8]]
}

extension Adversary {
  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at view: AdversaryView, into lies: inout [Lie]) {
    lies.append(Lie(bytes: message.wireBytes, to: peer))
  }
  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {}
  func intercepts(_ bytes: [UInt8], from sender: ValidatorIndex, at host: SimulatedHost, _ simulation: Simulation)
    -> Instant
  { 0 }
  var liesAboutSync: Bool { false }
  var forgetsVotes: Bool { false }
  var priceFactor: Int64 { 100 }
  func reported(volatilities: [Int64], in round: UInt64) -> [Int64] { volatilities }
  func extraLaneEntries() -> [[UInt8]] { [] }
}
