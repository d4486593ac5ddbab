// Every key of the configuration file: its place, its type and range, and the sentences that document it. Reading,
// refusing and writing the file all follow this one table.

import Networking
import Primitives
import Replica
import ServiceKit
import Sodium

extension Setting<NodeConfiguration> {
  private var commentedByDefault: Setting {
    var setting: Setting = self
    setting.isCommentedByDefault = true
    return setting
  }

  /// What each section is for, in the order of the file.
  static let sections: [(name: String, documentation: String)] = [
    ("node", "This node."),
    ("identity", "The key that signs this node's votes. Never run two nodes with one key."),
    ("network", "Connections to other nodes."),
    ("api", "The HTTP interface for operators and traders."),
    ("consensus", "Timeouts adapt to the measured network delay within these bounds."),
    ("ledger", "Storage and retention."),
    ("limits", "Resource limits for clients and peers. Requests over a limit are refused, not queued."),
    ("log", "Logging to standard error."),
    ("trading", "The listener for remote traders. Uncomment the next line too when you set one of its keys."),
  ]

  static var all: [Setting] {
    nodeSettings + networkSettings + coreSettings + limitSettings + logSettings + tradingSettings
  }

  private static var nodeSettings: [Setting] {
    [
      setting("node", "home", .path(\.node.home), "Directory of the ledger and the vote journal."),
      setting(
        "node", "role", .choice(\.node.role),
        "\"validator\" votes with the identity key; \"observer\" only follows the chain."),
      setting(
        "node", "rejoin", .choice(\.node.rejoin),
        "How a validator returns from standby. \"automatic\" asks to rejoin once the node is in sync and its cooldown",
        "has ended; \"manual\" waits for `novation validator rejoin`."),
      setting(
        "node", "genesis", .path(\.node.genesis),
        "The network's genesis file, identical on every node. Create it with `novation genesis`."
      ),
      setting(
        "identity", "key", .secret(\.identity.key, optional: false),
        "A key file, or \"credential:NAME\" for a systemd credential (LoadCredential=)."),
      setting(
        "identity", "password_file", .secret(\.identity.passwordFile, optional: true),
        "File or credential whose first line is the password of an encrypted key; \"\" prompts for it."),
    ]
  }

  private static var networkSettings: [Setting] {
    [
      setting(
        "network", "listen", .listener(\.network.listen, optional: false),
        "TCP address on which this node accepts peers."),
      setting(
        "network", "peers", .peers(\.network.peers, limit: 1024),
        "Validator addresses that override the genesis: \"2@10.0.0.3:7470\" (index or public key).",
        "An observer follows the nodes listed here (other observers by key), and all validators if none is listed."
      ),
      setting(
        "network", "max_peers", .integer(\.network.maxPeers, 1...1024),
        "Maximum number of connected observers. Validators do not count."),
      setting(
        "network", "gateways",
        .list(\.network.gateways, accepted: "a list of identity keys, each of 64 hexadecimal digits") {
          PublicKey(hex: $0).flatMap(Ed25519.agreementKey) != nil
        },
        "Observers that this validator trusts with its lane: they always get a slot, and may forward more transactions."
      ).commentedByDefault,
      setting(
        "network", "gateway_transactions_per_second",
        .integer(\.network.gatewayTransactionsPerSecond, GatewayAllowance.rates),
        "Maximum transaction rate of each gateway. Each full KiB counts as one more."
      ).commentedByDefault,
      setting("api", "socket", .path(\.api.socket), "Path of the API's Unix socket, at most 103 bytes."),
      setting(
        "api", "socket_mode",
        .text(\.api.socketMode, accepted: "four octal digits from \"0600\" to \"0777\"", isAccepted: isSocketMode),
        "Permissions of the socket."),
      setting(
        "api", "socket_group",
        .text(\.api.socketGroup, accepted: "a group name of at most 32 letters, digits, '-' and '_', or \"\"") {
          $0.utf8.count <= 32 && $0.utf8.allSatisfy(isNameByte)
        }, "Group that may use the socket: a name in /etc/group or a number; \"\" keeps the process's group."),
      setting(
        "api", "listen", .listener(\.api.listen, optional: true),
        "Read-only TCP listener for queries, metrics and the dashboard; \"\" for none."),
      setting(
        "api", "account_history", .choice(\.api.accountHistory),
        "When to index orders and P&L: \"auto\" from the first request, \"always\" from the start, or \"off\"."
      ).commentedByDefault,
      setting(
        "api", "account_page", .choice(\.api.accountPage),
        "\"on\" lets traders watch accounts through api.listen and trading.listen, in a browser or with --watch."
      ).commentedByDefault,
    ]
  }

  private static var coreSettings: [Setting] {
    let second: Int64 = 1_000_000_000
    return [
      setting(
        "consensus", "heartbeat", .duration(\.consensus.heartbeat, 100_000_000...60 * second),
        "Block interval of an idle network."),
      setting(
        "consensus", "minimum_block_interval",
        .optionalDuration(\.consensus.minimumBlockInterval, NodeConfiguration.Consensus.minimumBlockIntervals),
        "Lets transactions gather for this long after each block, such as \"25ms\": less disk and processor time,",
        "but more latency. Give all validators the same value to get the full saving."
      ).commentedByDefault,
      setting(
        "consensus", "minimum_delay", .duration(\.consensus.minimumDelay, 1_000_000...10 * second),
        "Lower bound on the estimated network delay."),
      setting(
        "consensus", "maximum_delay", .duration(\.consensus.maximumDelay, 10_000_000...60 * second),
        "Upper bound on the estimated network delay."),
      setting(
        "consensus", "tuning", .choice(\.consensus.tuning),
        "\"online\" lets the validators agree not to wait for a leader that is much slower than a quorum; so does",
        "\"learned\". With \"heuristic\" this validator waits for every leader. `novation tune status` shows the result."
      ).commentedByDefault,
      setting(
        "consensus", "tuning_model", .optionalPath(\.consensus.tuningModel), "Obsolete, and without effect."
      ).commentedByDefault,
      setting(
        "ledger", "map_size", .size(\.ledger.mapSize, 16 << 20...NodeConfiguration.Ledger.mapSizeMax),
        "The node stops when the ledger's file reaches this size or the disk is nearly full. Not reserved on disk."),
      setting(
        "ledger", "history", .choice(\.ledger.history),
        "Keep all blocks, or only as many as the tightest of `keep_blocks`, `keep_age` and `keep_size` allows."),
      setting(
        "ledger", "keep_blocks", .integer(\.ledger.keepBlocks, 100...1 << 40),
        "Blocks kept by a pruned history. The default, 1000000, does not apply once `keep_age` or `keep_size` is set."),
      setting(
        "ledger", "keep_age", .optionalDuration(\.ledger.keepAge, second...3650 * Duration64.day),
        "A pruned history drops blocks older than this, such as \"30d\"."),
      setting(
        "ledger", "keep_size", .optionalSize(\.ledger.keepSize, 16 << 20...NodeConfiguration.Ledger.mapSizeMax),
        "A pruned history drops old blocks so that the ledger's file stays within this, such as \"20GiB\"."),
      setting(
        "ledger", "on_damage", .choice(\.ledger.onDamage),
        "If the ledger is damaged at startup, \"resync\" quarantines it and syncs from peers; \"stop\" exits."),
      setting(
        "ledger", "scrub_percent", .integer(\.ledger.scrubPercent, 0...100),
        "The share of one thread's time spent looking for damage in the stored data. 0 turns the scrub off."
      ).commentedByDefault,
      setting(
        "ledger", "group_key",
        .text(\.ledger.groupKey, accepted: "64 hexadecimal digits, or \"\" for none") {
          $0.isEmpty || PublicKey(hex: $0) != nil
        }, "Obsolete: join with an invitation instead. If it is set, a ledger without this key needs an invitation."
      ).commentedByDefault,
    ]
  }

  private static var limitSettings: [Setting] {
    [
      setting(
        "limits", "request_body", .size(\.limits.requestBody, 4 << 10...64 << 20), "Maximum size of a request body."),
      setting(
        "limits", "requests_per_second", .integer(\.limits.requestsPerSecond, 1...10_000_000),
        "Maximum request rate, over all connections."),
      setting(
        "limits", "concurrent_requests", .integer(\.limits.concurrentRequests, 1...1_000_000),
        "Maximum number of requests in progress, over all connections."),
      setting(
        "limits", "connections", .integer(\.limits.connections, 16...1_000_000),
        "Maximum open connections on the socket; the read-only listener allows a quarter as many. Further clients wait."
      ),
      setting(
        "limits", "idle_timeout", .duration(\.limits.idleTimeout, 10 * Duration64.second...Duration64.day),
        "Close a connection whose client neither sends nor reads for this long.",
        "Event streams stay open."),
      setting("limits", "streams", .integer(\.limits.streams, 0...100_000), "Maximum number of open event streams."),
      setting(
        "limits", "peer_message", .size(\.limits.peerMessage, 8 << 20...64 << 20), "Maximum size of a peer message."),
      setting(
        "limits", "peer_queue", .size(\.limits.peerQueue, 1 << 20...4 << 30),
        "Maximum size of the send queue to one peer."),
    ]
  }

  private static var logSettings: [Setting] {
    [
      setting("log", "level", .choice(\.log.level), "Minimum severity to log."),
      setting("log", "format", .choice(\.log.format), "Plain text, or one JSON object per line."),
    ]
  }

  private static var tradingSettings: [Setting] {
    let settings: [Setting] = [
      setting(
        "trading", "listen", .listener(\.trading.listen, optional: true),
        "TCP listener for public reads, streams and signed transactions; never for prices or operator calls.",
        "It speaks plain HTTP: keep it on loopback, behind a proxy with TLS. It gets a quarter of [limits]."),
      setting(
        "trading", "trusted_proxies",
        .list(\.trading.trustedProxies, accepted: "a list of IP addresses or ranges, such as \"10.0.0.0/24\"") {
          IPNetwork($0) != nil
        }, "Proxies whose X-Forwarded-For names the client. The clients of any other proxy share one set of limits."),
      setting(
        "trading", "transactions_per_second", .integer(\.trading.transactionsPerSecond, 1...10_000_000),
        "Maximum transaction rate of all remote clients together. An observer that is no gateway takes at most 100."),
      setting(
        "trading", "client_transactions_per_second", .integer(\.trading.clientTransactionsPerSecond, 1...10_000_000),
        "Maximum transaction rate of one client: an IPv4 address, or an IPv6 /64. Each full KiB counts as one more.",
        "No client gets more than half of a limit for all clients."),
      setting(
        "trading", "client_requests_per_second", .integer(\.trading.clientRequestsPerSecond, 1...10_000_000),
        "Maximum rate of one client's other requests. Each full 4 KiB of a response counts as one more."),
      setting(
        "trading", "client_pending_requests", .integer(\.trading.clientPendingRequests, 1...1_000_000),
        "Maximum number of one client's transactions in progress, and of its reads."),
      setting(
        "trading", "client_connections", .integer(\.trading.clientConnections, 1...1_000_000),
        "Maximum open connections of one client that does not come through a trusted proxy."),
      setting(
        "trading", "client_streams", .integer(\.trading.clientStreams, 0...100_000),
        "Maximum open event streams of one client."),
      setting(
        "trading", "request_timeout", .duration(\.trading.requestTimeout, Duration64.second...5 * Duration64.minute),
        "Close a connection that takes longer than this to send one request."),
    ]
    return settings.map(\.commentedByDefault)
  }

  private static func isSocketMode(_ text: String) -> Bool {
    guard text.utf8.count == 4, text.hasPrefix("0"), text.utf8.allSatisfy({ (0x30...0x37).contains($0) }),
      let mode = UInt16(text, radix: 8)
    else { return false }
    return mode >= 0o600
  }

  private static func isNameByte(_ byte: UInt8) -> Bool {
    switch byte {
    case 0x30...0x39, 0x41...0x5a, 0x61...0x7a, 0x2d, 0x5f: true
    default: false
    }
  }
}
