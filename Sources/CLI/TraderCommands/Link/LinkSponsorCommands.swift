// `novation link open` and `novation link limit`.

import ArgumentParser
import Clearing
import Client
import CommandKit
import Interchain
import InterchainServices
import Platform
import Primitives

struct LinkTermsOptions: ParsableArguments {
  @Option(help: "USD that may cross in a day, in each direction.") var allowance: MoneyArgument?
  @Option(help: "The daily allowance from this network, if it differs.") var outbound: MoneyArgument?
  @Option(help: "The daily allowance to this network, if it differs.") var inbound: MoneyArgument?
  @Option(help: "Your fee on packets from this network, in millionths of their charge; 10000 is 1 %.") var feePpm:
    UInt32?

  var isEmpty: Bool { allowance == nil && outbound == nil && inbound == nil && feePpm == nil }

  func validate() throws {
    for (name, given) in [("allowance", allowance), ("outbound", outbound), ("inbound", inbound)] {
      guard let given, !(0...Limits.maxTransfer).contains(given.value) else { continue }
      throw ValidationError("--\(name) is \(given), but must be from 0 to \(LinkView.usd(Limits.maxTransfer)).")
    }
    if let feePpm, feePpm > LinkLimits.feeRateMax {
      throw ValidationError("--fee-ppm is \(feePpm), but must be at most \(LinkLimits.feeRateMax).")
    }
  }

  func applied(to terms: LinkTerms) -> LinkTerms {
    LinkTerms(
      outbound: (outbound ?? allowance)?.value ?? terms.outbound,
      inbound: (inbound ?? allowance)?.value ?? terms.inbound,
      feeRate: feePpm ?? terms.feeRate)
  }
}

extension LinkCommand {
  struct Open: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "open", abstract: "Open your side of a link, as its sponsor.",
      discussion: """
        Run it on both networks, each time naming the other. Both must print the same link ID, which depends on both \
        group keys. Give --as, so that a key which changes meanwhile makes no difference. The link account \
        pays what arrives here, so fund it. Your main account pays the opening fee of at least 1,000 USD, which is \
        never returned; `novation link list --json` shows it.

          novation link open --peer CHAIN:KEY --subaccount 1 --allowance 9000 --key bob
        """)
    @Option(help: ArgumentHelp("The other network; see `novation link identity`.", valueName: "chain:key"))
    var peer: NetworkIdentity
    @Option(
      name: .customLong("as"),
      help: ArgumentHelp(
        "This network, as --peer names it on the other one. (default: with its present group key)",
        valueName: "chain:key"), transform: NetworkIdentity.read)
    var named: NetworkIdentity?
    @Option(help: "Number of your sub-account that becomes the link account.") var subaccount: UInt8
    @Option(help: "Address of the link account on the other network. (default: the same as here)")
    var peerAccount: String?
    @OptionGroup var terms: LinkTermsOptions
    @Option(help: "The highest opening fee to pay, in USD. (default: 1000)") var maxFee: MoneyArgument?
    @OptionGroup var key: KeyOption
    @OptionGroup var submit: SubmitOptions

    func validate() throws {
      guard (1...Limits.maxSubAccounts).contains(subaccount) else {
        throw ValidationError("--subaccount is \(subaccount), but must be from 1 to \(Limits.maxSubAccounts).")
      }
      if let peerAccount, AccountID(hex: TypedID.digits(String(peerAccount.prefix { $0 != "/" }))) != nil {
        throw ValidationError(
          """
          --peer-account has no checksum, and a typing error would waste the opening fee. Give the address that \
          `novation account sub id --address` prints on the other network.
          """)
      }
      guard terms.allowance != nil || (terms.outbound != nil && terms.inbound != nil) else {
        throw ValidationError("Give --allowance, or both --outbound and --inbound. A later raise takes a day.")
      }
    }

    func run() async throws {
      let signer: LinkSigner = try await LinkSigner(key, submit)
      let present = try await NetworkIdentity(of: signer.api, timeout: signer.timeout)
      let here = named ?? present
      guard here.chain == present.chain else {
        throw CommandFailure(.failed, "--as names another network", hint: "this one is \(present)")
      }
      let namesOwnKey = try await signer.rules().retiresGroupKeys
      guard namesOwnKey || here == present else {
        throw CommandFailure(
          .failed, "before protocol version 7, a link opens only under the present group key",
          hint: "open both sides with \(present)")
      }
      guard peer.chain != here.chain else {
        throw CommandFailure(.failed, "--peer names this network", hint: "give the identity of the other one")
      }
      let count: Int = try await signer.api.linkDirectory(timeout: signer.timeout).count
      let fee: Amount = LinkLimits.openingFee.amount(taken: UInt64(count))
      guard fee <= maxFee?.value ?? LinkLimits.openingFee.base else {
        throw CommandFailure(.failed, "opening a link costs \(LinkView.usd(fee))", hint: "allow that with --max-fee")
      }
      let account: AccountID = AccountID(subAccount: subaccount, of: signer.account)
      let other: LinkEnd = LinkEnd(
        chain: peer.chain, groupKey: peer.groupKey, account: try peerAccount.map(signer.account(named:)) ?? account)
      let id: LinkID = LinkEnd(chain: here.chain, groupKey: here.groupKey, account: account).linkID(to: other)
      var facts: Facts = Facts()
      facts.add("link", id.hex)
      facts.add("link account", account.hex)
      facts.add("opening fee", LinkView.usd(fee))
      facts.add("note", "it carries packets once both sides are open and a relayer has connected them")
      facts.add("other side", "--peer \(here) --as \(peer)")
      let wanted = terms.applied(to: LinkTerms(outbound: 0, inbound: 0))
      let action: LinkAction =
        namesOwnKey
        ? .openAs(groupKey: here.groupKey, account: account, peer: other, terms: wanted)
        : .open(account: account, peer: other, terms: wanted)
      try await signer.report(try await signer.submit(action), members: ["link": id.hex], facts: facts) { code in
        switch code {
        case .wrongPeer: "this network has never had the group key that --as names"
        case .unknownAccount: "open the link account first: `novation account sub open \(subaccount)`"
        case .alreadyExists: "it is link \(id.hex)"
        case .badAmount, .insufficientMargin: "your main account needs \(LinkView.usd(fee)) of free cash for the fee"
        default: nil
        }
      }
    }
  }

  struct Limit: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "limit", abstract: "Change a link's allowances or fee on this network, as its sponsor.",
      discussion: """
        A lower allowance and a new fee apply at once, and a higher allowance after a day. What you leave out \
        stays, including a pending raise. `--allowance 0` halts the link.
        """)
    @OptionGroup var link: LinkArgument
    @OptionGroup var terms: LinkTermsOptions
    @Option(
      help: ArgumentHelp(
        "Confirms the peer's new group key, which a raise needs before protocol version 7.", valueName: "chain:key"))
    var peer: NetworkIdentity?
    @OptionGroup var signing: OwnerSigningOptions

    func validate() throws {
      if terms.isEmpty { throw ValidationError("Give --allowance, --outbound, --inbound or --fee-ppm.") }
    }

    func run() async throws {
      let signer: LinkSigner = try await LinkSigner(signing)
      let (id, record, time): (LinkID, Link, Timestamp) = try await signer.read(link)
      guard peer?.chain ?? record.peer.chain == record.peer.chain else {
        throw CommandFailure(.failed, "--peer names another network than the link's, which is \(record.peer.chain.hex)")
      }
      let now: LinkAllowances = record.allowances(at: time)
      let wanted: LinkTerms = terms.applied(
        to: LinkTerms(
          outbound: now.raise?.outbound ?? now.outbound.perDay, inbound: now.raise?.inbound ?? now.inbound.perDay,
          feeRate: record.feeRate))
      var facts: Facts = Facts()
      for (name, old, new) in [
        ("outbound", now.outbound.perDay, wanted.outbound), ("inbound", now.inbound.perDay, wanted.inbound),
      ] {
        facts.add(
          name,
          "\(LinkView.usd(min(old, new))) a day" + (new > old ? ", rising to \(LinkView.usd(new)) in at most 24 h" : "")
        )
      }
      facts.add("fee", "\(wanted.feeRate) ppm")
      // Without --peer, a raise is signed for the key that the sponsor named at the opening, and not for a successor.
      try await signer.report(
        try await signer.submit(.limit(id, terms: wanted, peerKey: peer?.groupKey ?? record.peer.groupKey)),
        members: ["link": id.hex], facts: facts
      ) { code in
        switch code {
        case .wrongPeer:
          "ask the peer's validators whether its key is \(record.pin.groupKey.hex), and confirm it with --peer"
        case .notAuthorized: "only the link's sponsor can change its terms"
        default: nil
        }
      }
    }
  }
}
