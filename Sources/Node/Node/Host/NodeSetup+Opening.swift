// Opens the ledger and builds the replica with its host and threads.

import Books
public import Consensus
import Execution
import Glibc
import Gossip
import Ledger
public import Logging
import NIOCore
public import NIOPosix
import Platform
public import Primitives
import Reliability
import Replica
public import Sodium
import StateSync
import Threshold

extension NodeSetup {
  /// What works on the ledger and its state.
  public struct Works: Sendable {
    public let host: ReplicaHost
    public let states: StateKeeper
    public let journal: JournalWriter
    public let group: MultiThreadedEventLoopGroup
    public let pools: [NIOThreadPool]
    public let known: KnownValidators
    /// Of the ledger's last block.
    public let height: Height
  }

  /// When this returns the replica alone holds the state: its first change would otherwise copy all of it.
  public func open(
    _ ledger: String, identity: SigningKey, life: Life, layout: ThreadLayout, _ metrics: NodeMetrics, _ log: Logger
  ) throws -> Works {
    var opened: LedgerOpening
    do {
      opened = try LedgerOpening.open(
        ledger: ledger, genesis: genesis, identity: identity.publicKey, settings: configuration.ledger,
        newestVersion: newestVersion, mayVote: configuration.node.role == .validator, trust: try TrustSources(self),
        log: log
      ) { state in
        _ = try validatorIndex(of: identity.publicKey, KnownValidators(state, genesis))
      }
    } catch let error as StoreError {
      throw namingGenesis(in: error)
    }
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let workers = NIOThreadPool(numberOfThreads: 2)
    let writer = NIOThreadPool(numberOfThreads: 1)
    let probeWriter: NIOThreadPool = NIOThreadPool(numberOfThreads: 1)
    let secretsWriter: NIOThreadPool = NIOThreadPool(numberOfThreads: 1)
    // In the spread layout every block waits for these, so they must not queue behind what observers ask of the ledger.
    let verifiers: NIOThreadPool? = layout == .spread ? NIOThreadPool(numberOfThreads: 2) : nil
    let pools: [NIOThreadPool] = [workers, verifiers, writer, probeWriter, secretsWriter].compactMap(\.self)
    let journal = JournalWriter(opened.journal)
    for pool in pools { pool.start() }
    let states = StateKeeper(
      ledger: ledger, store: opened.store, mapSizeMax: Int(configuration.ledger.mapSize), loop: group.next(), log: log)
    let head = opened.recovery.head?.proposal.header.height
    opened.recovery.fetched = states.begun(above: head ?? genesis.base)
    let secrets = SecretsFile(home: configuration.node.home, identity: identity, chain: genesis.chain)
    let judge: BackgroundJudge = BackgroundJudge(metrics: metrics, log: log)
    let kept: ShareKeeper = try secrets.loadOrQuarantine(log: log)
    let secretsKeeper = SecretsWriter(secrets, thread: secretsWriter, loop: group.next())
    let home = configuration.node.home
    let health = HealthWatch(
      files: try FileKeeper(home: home, store: opened.store, journal: journal, shares: secretsKeeper.copy, log: log),
      forks: ForkWatch(home: home, chain: genesis.chain, store: opened.store, loop: group.next()))
    let host = ReplicaHost(
      replica: makeReplica(opened, identity: identity, life: life, kept: kept, judge: judge.judge, log),
      store: opened.store,
      journal: journal, loop: group.next(), workers: workers, writer: writer,
      secrets: secretsKeeper, states: states, metrics: metrics,
      retention: RetentionPolicy(configuration.ledger), layout: layout, verifiers: verifiers ?? workers,
      probes: makeProbes(of: identity.publicKey, thread: probeWriter, loop: group.next(), log),
      judge: judge, health: health, log: log)
    host.cover = opened.cover
    return Works(
      host: host, states: states, journal: journal, group: group, pools: pools,
      known: KnownValidators(opened.state, genesis), height: head ?? 0)
  }

  private func makeProbes(of key: PublicKey, thread: NIOThreadPool, loop: any EventLoop, _ log: Logger) -> ProbeDriver {
    func file(named name: String) -> ProbeFile {
      ProbeFile(
        home: configuration.node.home, name: name, format: ProbeFileFormat(chain: genesis.chain, validator: key),
        thread: thread, loop: loop, log: log)
    }
    let heartbeat = configuration.consensus.heartbeat
    let uptime = UptimeWatch(file: file(named: UptimeWatch.fileName), heartbeat: heartbeat)
    // A former validator loads its file too, to note there that its time as an observer is not downtime.
    return ProbeDriver(file: file(named: ProbeFile.name), uptime: uptime, heartbeat: heartbeat, loop: loop)
  }

  private func makeReplica(
    _ opened: LedgerOpening, identity: SigningKey, life: Life, kept: ShareKeeper, judge: BatchJudge, _ log: Logger
  ) -> Replica {
    var settings = ReplicaSettings()
    // The account history cannot continue over skipped blocks.
    let keepsAccounts =
      configuration.api.accountHistory != .off && AccountHistoryFile(ledger: configuration.node.home + "/ledger").exists
    settings.catchUpBy = configuration.ledger.history == .full || keepsAccounts ? .stateIfNeeded : .whicheverIsFaster
    settings.consensus.heartbeat = configuration.consensus.heartbeat
    settings.consensus.delayMin = configuration.consensus.minimumDelay
    settings.consensus.delayMax = configuration.consensus.maximumDelay
    settings.learnsSlowLeaders = configuration.consensus.tuning != .heuristic
    settings.minimumBlockInterval = configuration.consensus.minimumBlockInterval ?? 0
    settings.measuresLinks = true
    settings.observersMax = observerPlaces
    (settings.gateways, settings.gatewayAllowance) = (gateways, gatewayAllowance)
    settings.overlay.acceptedMax = Int(configuration.network.maxPeers)
    settings.overlay.port = SocketAddressText(configuration.network.listen)?.port ?? 0
    settings.mayVote = configuration.node.role == .validator
    settings.rejoins = settings.mayVote && configuration.node.rejoin == .automatic
    settings.newestVersion = newestVersion
    var system: SystemState = opened.state.system
    system.judge = judge
    let replica = Replica(
      chain: genesis.chain, signer: .ed25519(identity), scheme: .ed25519, settings: settings,
      clearing: opened.state.clearing, system: system, tree: opened.state.tree, recovery: opened.recovery,
      secrets: ReplicaSecrets(seed: .random(32), kept: kept), bootId: life.bootId)
    if let warning = JoiningWarnings.unconfirmed(replica) {
      log.warning("\(warning)")
    } else if configuration.node.role == .validator, replica.index == nil {
      log.info(
        "this key is not in the validator set; following the chain as an observer",
        metadata: ["key": "\(identity.publicKey.hex)", "chain": "\(genesis.chain)"])
    }
    return replica
  }
}
