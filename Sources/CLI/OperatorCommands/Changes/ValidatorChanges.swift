// `novation validator propose|approve|retire`: how operators change who decides (rules V1 to V8, CHANGE-1).

import APIModel
import ArgumentParser
import Clearing
import CommandKit
import Governance
import Platform
import Primitives

extension ValidatorCommand {
  struct Propose: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "propose",
      abstract:
        "Propose a change of the validators, the protocol or the market, with a validator's voting key.",
      discussion: """
        If an equal change is pending, this approves that one. If an equal change of the validators has just taken \
        effect, it sends nothing. So every operator may run the same command.

          novation validator propose replace frankfurt1 LINE --wait
          novation validator propose add frankfurt2 PUBLICKEY 10.0.0.7:7001
          novation validator propose remove frankfurt1 --dry-run
        """,
      subcommands: [
        Add.self, Replace.self, Remove.self, ReplaceKey.self, GroupKey.self, OperatorKey.self, Address.self, Data.self,
        Upgrade.self, Parameter.self, Underlying.self, Custodian.self, ListingAuthority.self, Payment.self,
        RiskManager.self,
        Confirm.self, Lift.self, Correction.self,
      ])

    struct Add: AsyncParsableCommand {
      static let configuration = CommandConfiguration(
        commandName: "add", abstract: "Add a validator.",
        discussion: """
          Start its node first, in the validator role, because it must take part in the resharing. The command \
          waits for it to connect and catch up, for at most --timeout.
          """)
      @OptionGroup var newcomer: NewcomerArguments
      @OptionGroup var arrival: ArrivalOptions
      @OptionGroup var options: ProposalOptions
      @OptionGroup var risk: UnsafeFlag

      func run() async throws {
        let new = try newcomer.validator()
        try await options.propose(.add(new), try await options.validators(), risk: risk, arrival: arrival)
      }
    }

    struct Replace: AsyncParsableCommand {
      static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "replace", abstract: "Give a validator's seat to a new one, with one vote.",
        discussion: """
          The old validator may be down, and the new one may take its name and address. Start the new node first, \
          in the validator role. The command waits for it to connect and catch up, for at most --timeout. Needs \
          protocol version 5.

            novation validator propose replace frankfurt1 LINE --operator Example
          """)
      @Argument(help: "Name, index or public key of the validator that leaves.", transform: IDArgument.read)
      var validator: String
      @OptionGroup var newcomer: NewcomerArguments
      @OptionGroup var arrival: ArrivalOptions
      @OptionGroup var options: ProposalOptions
      @OptionGroup var risk: UnsafeFlag

      func run() async throws {
        let new = try newcomer.validator()
        let document = try await options.validators()
        let former = try await options.keyOfLeaver(validator, in: document)
        try await options.propose(.replace(former, by: new), document, risk: risk, arrival: arrival)
      }
    }

    struct Remove: AsyncParsableCommand {
      static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Remove a validator.",
        discussion: """
          A validator proposes its own removal with `novation validator retire`. `novation validator dismiss` removes a \
          standby.
          """)
      @Argument(help: "Name, index or public key.", transform: IDArgument.read) var validator: String
      @OptionGroup var options: ProposalOptions
      @OptionGroup var risk: UnsafeFlag

      func run() async throws {
        let document = try await options.validators()
        let former = try await options.keyOfLeaver(validator, in: document)
        try await options.propose(.remove(former), document, risk: risk)
      }
    }

    struct ReplaceKey: AsyncParsableCommand {
      static let configuration = CommandConfiguration(
        commandName: "replace-key", abstract: "Replace a validator's identity key.",
        discussion: """
          Start a node with the new key first, because it must take part in the resharing. Changing the address in \
          the same change needs protocol version 5. A validator replaces its own key with `novation validator rotate-key`.
          """)
      @Argument(help: "Name, index or public key.", transform: IDArgument.read) var validator: String
      @Argument(
        help: "The new node's joining line, or its identity key (64 hexadecimal digits).", transform: IDArgument.read)
      var publicKey: String
      @OptionGroup var rotation: RotationOptions
      @OptionGroup var options: ProposalOptions
      @OptionGroup var risk: UnsafeFlag

      func validate() throws { try rotation.validate(key: publicKey) }

      func run() async throws {
        let document = try await options.validators()
        let former = try await options.keyOfLeaver(validator, in: document)
        try await options.propose(
          rotation.change(of: former, to: publicKey, in: Roster(document)), document, risk: risk)
      }
    }

    struct GroupKey: AsyncParsableCommand {
      static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "group-key", abstract: "Replace the group key, and keep the validators.",
        discussion: """
          Use it if copies of the validators' disks may be in the wrong hands. The present key certifies the new one, \
          so clients, links and vaults follow by themselves. Any change that takes a key out of the set does the same. \
          Each vote that is carried makes another key. Needs protocol version 7.

            novation validator propose group-key --wait
          """)
      @OptionGroup var options: ProposalOptions

      func run() async throws {
        let document = try await options.validators()
        // An operator who comes late to a vote cannot be told from one who wants another key, and the second must get it.
        if let last = document.outcomes?.last, last.kind == "groupKey", last.state == "inForce",
          !document.changes.contains(where: { $0.kind == last.kind })
        {
          Terminal.warn("change \(last.id) replaced the group key in block \(last.height); this asks for another one")
        }
        try await options.propose(.newGroupKey, document)
      }
    }

    struct Address: AsyncParsableCommand {
      static let configuration = CommandConfiguration(
        commandName: "address", abstract: "Change a validator's address.",
        discussion: """
          The change applies with its last approval. Restart the node at the new address before or after that, and \
          move one validator at a time. In between, others cannot dial it, but it dials them.
          """)
      @Argument(help: "Name, index or public key.", transform: IDArgument.read) var validator: String
      @Argument(help: "Address at which peers reach the validator: HOST:PORT.") var address: AddressArgument
      @OptionGroup var options: ProposalOptions

      func run() async throws {
        let document = try await options.validators()
        try await options.propose(
          .address(options.key(of: validator, in: document), host: address.value.host, port: address.value.port),
          document)
      }
    }

    struct Data: AsyncParsableCommand {
      static let configuration = CommandConfiguration(
        commandName: "data", abstract: "Change a validator's operator details.")
      @Argument(help: "Name, index or public key.", transform: IDArgument.read) var validator: String
      @OptionGroup var about: OperatorOptions
      @OptionGroup var options: ProposalOptions

      func run() async throws {
        let document = try await options.validators()
        let present = try document.validator(named: validator)
        try await options.propose(
          .data(options.key(of: validator, in: document), about.data(over: present)), document)
      }
    }
  }

  struct Approve: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "approve", abstract: "Approve a proposed change.",
      discussion: """
        It shows the change before it signs, and refuses one with a value that cannot work, unless you give \
        --no-strict. The last approval starts the resharing, so it first waits for a new \
        node to connect and catch up, for at most --timeout. It refuses a change that would stop blocks, proofs or \
        prices. Repeating it is harmless.
        """)
    @Argument(help: "Change number.") var change: UInt64
    @Flag(help: "Show the change, and the accounts that it would leave short of margin, without approving it.")
    var dryRun: Bool = false
    @Flag(help: "Do not wait for the node that the change brings in.") var unseen: Bool = false
    @OptionGroup var risk: UnsafeFlag
    @OptionGroup var waiting: WaitFlag
    @OptionGroup var signing: OperatorSigningOptions

    func validate() throws { try waiting.validate(dryRun: dryRun, signing: signing) }

    func run() async throws {
      var step = try await ChangeStep.approval(of: change, signing: signing, withImpact: dryRun)
      step.acceptsRisk = risk.isAccepted
      guard !dryRun else { return try step.rehearse() }
      if step.isDeciding, !unseen { try await step.waitForNewNode(upTo: signing.duration) }
      try await step.waitUntilSafe()
      try await step.vote(wait: waiting.wait)
    }
  }

  struct Retire: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "retire", abstract: "Propose removing this validator from the set.",
      discussion: """
        The node continues as an observer once the change takes effect. `novation validator propose remove` removes \
        another validator.
        """)
    @OptionGroup var options: ProposalOptions
    @OptionGroup var risk: UnsafeFlag

    func run() async throws {
      let own = try options.identity(in: await options.validators())
      try await options.propose(.remove(own), try await options.validators(), risk: risk)
    }
  }
}
