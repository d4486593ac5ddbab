// A node's configuration, genesis and identity, loaded and checked. `NodeProcess` runs it; maintenance commands read it.

import APIModel
import Clearing
public import Consensus
public import Execution
import Glibc
public import Platform
public import Primitives
import Replica
import ServiceKit
public import Sodium
public import Transport

public struct NodeSetup: Sendable {
  public let configurationPath: String
  public let configuration: NodeConfiguration
  public let genesis: Genesis
  /// Seed of the synthetic market that a test network's validators publish; nil for none.
  public let syntheticSeed: UInt64?
  /// V14: the newest version of the protocol that this node runs.
  public let newestVersion: ProtocolVersion
  /// Nanoseconds; see `Clock.seem`.
  public let clockError: Int64

  /// Loads and checks everything that needs no running network; what `start --check` does.
  ///
  /// `claimedVersion`: a version of the protocol that this program does not have, to try an upgrade on a test network.
  /// `clockError`: nanoseconds by which this machine's clock is to seem ahead there.
  /// `genesis`: in place of the configured one, for a node that is moving from one chain to the next.
  public init(
    configurationPath: String, syntheticSeed: UInt64? = nil, claimedVersion: ProtocolVersion? = nil,
    clockError: Int64 = 0, genesis other: Genesis? = nil
  ) throws {
    self.configurationPath = configurationPath
    configuration = try NodeConfiguration.load(from: configurationPath)
    genesis = try other ?? GenesisFile.read(configuration.node.genesis)
    self.syntheticSeed = syntheticSeed
    newestVersion = claimedVersion ?? newestProtocolVersion
    self.clockError = clockError
    if syntheticSeed != nil || claimedVersion != nil || clockError != 0, genesis.market.network != "test" {
      throw NodeError(
        "a synthetic market, a claimed protocol version and a clock offset are for test networks only, but the genesis has network \"\(genesis.market.network)\"; remove those options"
      )
    }
  }

  /// Of a key of the configuration whose value is good by itself, and not for this network or machine.
  func refusal(_ section: String, _ key: String, _ message: String) -> ConfigurationError {
    ConfigurationError(problems: [.init(file: configurationPath, key: "\(section).\(key)", message: message)])
  }

  /// The file that `identity.key` names. During a rotation the node may use another one, which `loadIdentityFile` gives.
  func loadConfiguredKeyFile() throws -> LoadedKeyFile {
    guard let source = SecretSource(configuration.identity.key) else {
      throw refusal("identity", "key", "expected a path or credential:NAME, found \"\(configuration.identity.key)\"")
    }
    return try LoadedKeyFile(source.forService(of: configurationPath))
  }

  /// The key is for the service manager, which hands it to the node alone.
  public var isIdentityWithheld: Bool {
    guard geteuid() != 0, case .credential = SecretSource(configuration.identity.key) else { return false }
    return (try? loadConfiguredKeyFile()) == nil
  }

  public func loadIdentity() throws -> SigningKey {
    let loaded = try loadIdentityFile()
    return try loaded.open { () throws(KeyError) in try identityPassword(of: loaded) }
  }

  /// The password from `given`, or else from the configured file, or else from the terminal.
  public func identityPassword(of file: LoadedKeyFile, from given: SecretSource? = nil) throws(KeyError) -> SecretBytes
  {
    if let source = given ?? SecretSource(configuration.identity.passwordFile)?.forService(of: configurationPath) {
      return try Password.read(from: source)
    }
    do throws(KeyError) {
      return try Password.prompt("Password of \(file.path): ")
    } catch {
      // A process in the background has a terminal, and reads nothing from it.
      throw KeyError(error.message, hint: "set identity.password_file in \(configurationPath)")
    }
  }

  /// With a few for those who are refused, and told where else to ask, and for those whom an observer dials.
  var observerPlaces: Int { Int(configuration.network.maxPeers) + 8 }

  var gateways: Set<AgreementPublicKey> {
    Set(configuration.network.gateways.compactMap { PublicKey(hex: $0).flatMap(Ed25519.agreementKey) })
  }

  var gatewayAllowance: GatewayAllowance {
    GatewayAllowance(transactionsPerSecond: configuration.network.gatewayTransactionsPerSecond)
  }

  /// As far as the ledger of a stopped node tells.
  public func knownValidators() -> KnownValidators {
    KnownValidators.read(ledger: configuration.node.home + "/ledger", genesis)
  }

  /// The place of this node among the present validators. Refuses an observer with the key of one; whoever is to be a
  /// validator and is not one, yet or any more, follows the chain.
  func validatorIndex(of key: PublicKey, _ known: KnownValidators) throws -> Int? {
    let index = known.index(of: key)
    guard index == nil || configuration.node.role == .validator else {
      throw refusal(
        "identity", "key",
        "\(key.hex) is a validator's key, but node.role is \"observer\"; set that to \"validator\", or create a key for "
          + "the observer with `novation init`")
    }
    return index
  }

  /// Whoever is told of in `network.peers` by an index is a validator of the genesis. A key may be that of a validator of any
  /// committee, for one that has left must not keep a node from starting; or an observer's, whom this node then follows.
  public func networkConfiguration(
    identity: SigningKey, _ known: KnownValidators, life: Life? = nil
  ) throws -> PeerNetworkConfiguration {
    guard let listen = SocketAddressText(configuration.network.listen) else {
      throw refusal("network", "listen", "expected host:port, found \"\(configuration.network.listen)\"")
    }
    var addresses: [PublicKey: (host: String, port: Int)] = [:]
    var named: [AgreementPublicKey: (host: String, port: Int)] = [:]
    for peer in configuration.network.peers {
      let address: (host: String, port: Int) = (peer.address.host, Int(peer.address.port))
      switch peer.identity {
      case .index(let index):
        guard Int(index) < genesis.validators.count else {
          throw refusal(
            "network", "peers",
            "\(peer): the index is out of range; the genesis has validators 0 to \(genesis.validators.count - 1)")
        }
        addresses[genesis.validators[Int(index)].key] = address
      case .key(let key) where known.keys.contains(key): addresses[key] = address
      case .key(let key):
        guard let agreementKey = Ed25519.agreementKey(of: key) else {
          throw refusal(
            "network", "peers", "\(peer) does not start with a valid public key; use the peer's identity key")
        }
        // A ledger that has only begun does not tell which of the two it is.
        if known.isPartial { addresses[key] = address }
        named[agreementKey] = address
      }
    }
    var network = PeerNetworkConfiguration(
      chain: genesis.chain, identity: identity, addresses: addresses, fed: Set(addresses.keys),
      observersMax: observerPlaces, listenHost: listen.host,
      listenPort: Int(listen.port), messageBytesMax: Int(configuration.limits.peerMessage),
      backlogBytesMax: Int(configuration.limits.peerQueue), life: life, newestVersion: newestVersion)
    network.chosen.follow(from: genesis.members, to: known.members)
    if let plan = try rotationPlan(), identity.publicKey == plan.next { network.formerKey = plan.former }
    network.named = named
    network.gateways = (gateways, gatewayAllowance.messagesPerSecond)
    return network
  }
}

/// What the API tells of a node besides its replica.
public struct NodeInfo: Sendable {
  public let genesis: Genesis
  /// Hash of the genesis, kept since every transaction is held against it.
  public let chain: Digest
  public let configuration: NodeConfiguration
  public let publicKey: PublicKey
  public let startedAt: Instant

  public init(
    genesis: Genesis, chain: Digest, configuration: NodeConfiguration, publicKey: PublicKey,
    startedAt: Instant
  ) {
    self.genesis = genesis
    self.chain = chain
    self.configuration = configuration
    self.publicKey = publicKey
    self.startedAt = startedAt
  }
}
