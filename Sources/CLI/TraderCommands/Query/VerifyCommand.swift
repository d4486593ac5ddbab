// `novation verify`: a certificate, receipt or account checked against a key that the user trusts.

import APIModel
import ArgumentParser
import CommandKit
import Maintenance
import Platform
import Primitives
import Verifier

struct VerifyCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "verify", abstract: "Verify a certificate, receipt or state proof.",
    discussion: """
      PROOF is the output of `novation query ... --proof --json`, or - for standard input. Each field is \
      recomputed from bytes that the validators signed. Any mismatch fails the check, and fields that cannot be \
      verified are listed. With --genesis, the validators' individual votes are also verified if the document has \
      them (`novation query certificate HEIGHT --votes --json`); --group-key is then optional.

      The group key changes whenever a validator leaves. --group-key may be any earlier key, because a proof brings the \
      successions that lead to its own. They are remembered, and a proof under a retired key is refused: fetch it \
      again. If you have a node (--socket, --node or their defaults), it is asked for the present key first. A \
      withdrawal then passes only if that node is up to date. Without a node, the command cannot know of a \
      succession that it has not seen, and says so.

      PROOF may also be a file from `novation export-state`. Its state root is recomputed and checked against \
      each of these that you give: --group-key, if the group signed that very state; --config; --block with \
      --state-root; and --genesis.

      --genesis by itself trusts the identity keys of the first validators. They can sign a false state or proof even \
      after they have been replaced.

      PROOF may also be a batch from `novation private prove --out`. Its clients' signatures, totals and range \
      proofs are checked against the certified records in the file. That does not show that it was committed.

      With --trust, the chain ID and group key come from a file that this command keeps up to date. The first run \
      creates it from --chain and --group-key. With --successions (`novation query keys --json`), the file \
      also follows the replacement of a lost key, if a quorum of its pinned validators has signed that and the pin is at \
      most a day old. Otherwise, confirm the new key out of band and pass it as --group-key. Custodians should \
      always confirm the replacement of a lost key out of band.
      """)

  @Argument(help: "Proof file, or - for standard input.") var proof: String
  @Option(help: "Chain id that you trust. Required unless the --trust file exists.", transform: IDArgument.read)
  var chain: String?
  @Option(help: "Group public key that you trust, or any that came before it.", transform: IDArgument.read)
  var groupKey: String?
  @Option(help: "The network's genesis.json.")
  var genesis: String?
  @Option(help: "For an exported state: configuration file of a stopped node whose ledger you trust.") var config:
    String?
  @OptionGroup var named: NamedStateOptions
  @Option(help: ArgumentHelp("File that pins the chain, its group key and its validators.", valueName: "file"))
  var trust: String?
  @Option(help: ArgumentHelp("Output of `novation query keys --json`. Needs --trust.", valueName: "file"))
  var successions: String?
  @OptionGroup var node: SocketOption
  @Flag(help: "Ask no node whether the group key has been replaced.") var offline = false
  @Flag(help: "Print one JSON document.") var json = false

  func validate() throws {
    guard chain != nil || trust != nil else { throw ValidationError("Missing expected argument '--chain <chain>'") }
    guard chain.map({ Digest(hex: $0) != nil }) ?? true else {
      throw ValidationError("--chain is \"\(chain ?? "")\", but must be 64 hexadecimal digits.")
    }
    guard groupKey.map({ PublicKey(hex: $0) != nil }) ?? true else {
      throw ValidationError("--group-key must be 64 hexadecimal digits, as `novation status` prints it.")
    }
    guard !offline || (node.socketPath == nil && node.node == nil) else {
      throw ValidationError("--offline cannot be used with --socket or --node.")
    }
    guard successions == nil || trust != nil else { throw ValidationError("--successions needs --trust") }
    guard groupKey != nil || genesis != nil || config != nil || trust != nil || named.value != nil else {
      throw ValidationError(
        """
        Give --group-key, or --genesis to verify the validators' votes. An exported state can also be checked with \
        --config, or with --block and --state-root.
        """)
    }
  }

  func run() async throws {
    let bytes = try explained {
      TextEncoding.utf8(
        proof == "-"
          ? try FileAccess.read(descriptor: 0, name: "standard input", limit: ProofVerifier.bytesMax)
          : try FileAccess.read(
            proof, limit: StateFile.isOne(path: proof) ? StateFile.bytesMax : ProofVerifier.bytesMax))
    }
    let givenChain: Digest? = self.chain.flatMap { Digest(hex: $0) }
    let givenKey: PublicKey? = self.groupKey.flatMap { PublicKey(hex: $0) }
    let isState = StateFile.isOne(bytes)
    // RESUME-2: identity keys sign a succession, so following one would let them vouch for the state.
    var warnings: [String] = []
    if isState, successions != nil {
      warnings.append(
        "--successions is ignored for an exported state: confirm a new key out of band and pass it as --group-key")
    }
    let successions = isState ? nil : successions
    var pin = try explained {
      try trust.map { try StoredPin(at: $0, chain: givenChain, confirmedKey: givenKey) }
    }
    let chain: Digest = pin?.trust.chain ?? givenChain ?? .zero
    var key: TrustedKey? = pin?.key ?? givenKey.map { TrustedKey($0, memory: .standard) }
    // An exported state is for a network that has halted, and has its own ways to be vouched for.
    let inquiry = try await KeyInquiry(asking: node, isOffline: offline || isState, chain: chain, key: key)
    try explained { try pin?.catchUp(successions: successions) }
    key = pin?.key ?? key
    if isState {
      // An earlier run may have followed a succession, and saved its key.
      if givenKey == nil, pin?.trust.hasRetiredKeys == true {
        warnings.append(
          """
          the pinned group key has replaced an earlier one, perhaps only on the word of validators who have left since: \
          confirm it out of band and pass it as --group-key
          """)
      }
      return try verifyState(bytes, chain: chain, groupKey: try explained { try key?.current() }, warnings: warnings)
    }
    guard named.value == nil else {
      throw CommandFailure(.usage, "--block and --state-root apply only to an exported state, which \(proof) is not")
    }
    guard key != nil || genesis != nil else {
      throw CommandFailure(
        .usage, "--config applies only to an exported state, which \(proof) is not: give --group-key or --genesis")
    }
    let report = try explained {
      let verifier = try ProofVerifier(
        chain: chain, trusting: key, genesis: try genesis.map { try GenesisFile.read($0) })
      if let report = try pin?.verify(bytes, with: verifier, accept: { try inquiry.judge(&$0, with: verifier) }) {
        return report
      }
      var report = try verifier.verify(bytes)
      try inquiry.judge(&report, with: verifier)
      return report
    }
    if json {
      Terminal.output.line(JSONText.render(report))
    } else {
      Terminal.output.show(report.render(style: Terminal.output.style))
    }
  }

  private func verifyState(_ bytes: [UInt8], chain: Digest, groupKey: PublicKey?, warnings: [String]) throws {
    for warning in warnings { Terminal.warn(warning) }
    var report: StateReport = try explained {
      try StateTrust(
        genesis: try genesis.map { try GenesisFile.read($0) }, groupKey: groupKey, configurationPath: config,
        named: named.value
      ).verify(try StateFile.decode(bytes, proof), name: proof, chain: chain)
    }
    for warning in report.warnings { Terminal.warn(warning) }
    report.warnings = warnings + report.warnings
    if json { return Terminal.output.line(JSONText.render(report)) }
    Terminal.output.show(report.render(style: Terminal.output.style))
  }
}
