// `novation-lab simulate`: whole networks under faults, in virtual time, from seeds.

public import ArgumentParser
import CommandKit
import Platform
import Primitives
public import Simulator

struct SimulateCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "simulate", abstract: "Simulate networks under faults and check their invariants.",
    discussion: """
      A seed determines the whole run: network size, faults, adversaries, load and randomness. The replicas are \
      the production code; time, network and disks are simulated. If an invariant is violated, the command fails \
      and prints how to reproduce the run. With --campaign, finished seeds are saved to a file so that a later \
      run can resume.
      """)

  @Option(help: "First seed.") var seed: UInt64 = 1
  @Option(help: "Number of consecutive seeds to run.") var seeds: Int?
  @Option(help: "Validators, 1 to 31. (default: drawn from the seed)") var validators: Int?
  @Option(
    help:
      """
      Virtual seconds per run, 1 to 86400; less for large networks. (default: 600; storm, tuned, upgrade, sealed, elections, systems 60; \
      state-sync, crisis, resharing, rekey, succession 120; asynchronous alone 20)
      """
  )
  var duration: Int64?
  @Flag(exclusivity: .exclusive) var family: SimulationFamily?
  @Flag(
    help: """
      Add a scheduler that reads all traffic and delays every known leader beyond every timeout. Alone, it attacks a calm \
      network with 50 ms links.
      """)
  var asynchronous: Bool = false
  @Flag(
    inversion: .prefixedNo, exclusivity: .exclusive,
    help: "Make the validators' keys, and switch elections by coin on or off. (default: on in runs that have keys)")
  var fallback: Bool?
  @Option(help: "File of finished seeds to resume from; created if missing.") var campaign: String?
  @Option(help: "Run until this many virtual hours are done, including those in the campaign file.") var hours: Double?
  @Option(help: "Run every Twins scenario of this many views instead, 1 to 3 (60 to that power).") var twins: Int?
  @Option(
    help:
      "Check linearizability instead, over this many client writes and reads under faults."
  )
  var operations: Int?
  @Option(help: "With --operations: write the histories to this directory, for Knossos.", completion: .directory)
  var history: String?
  @Flag(
    help: "Measure what a front-running validator gains from plain and from sealed orders instead. (default: 100 seeds)"
  )
  var frontRunning: Bool = false
  @Flag(help: "Simulate swaps, linked networks and shards instead, under faults and adversaries.")
  var interchain: Bool = false
  @Flag(name: .customLong("private"), help: "Simulate private books instead, against their plain-text model.")
  var privateBooks: Bool = false
  @Flag(help: "Simulate a random subset of all systems together instead, and check the promises to users.")
  var combined: Bool = false
  @Option(name: .customLong("protocol"), help: "With --combined: run this protocol version throughout, 2 or later.")
  var protocolVersion: ProtocolVersion?
  @Option(help: "Parallel runs. (default: one per processor)") var jobs: Int?
  @Option(help: "Forecast finality instead, for the validators and latencies in this file.", completion: .file())
  var topology: String?
  @Option(help: "With --topology: write an HTML chart of the distribution.", completion: .file()) var html: String?
  @OptionGroup var json: JSONFlag

  func validate() throws {
    guard (1...31).contains(validators ?? 4) else {
      throw ValidationError("--validators is \(validators ?? 0), but must be from 1 to 31.")
    }
    guard (1...86_400).contains(duration ?? 1) else {
      throw ValidationError("--duration is \(duration ?? 0), but must be from 1 to 86400 seconds.")
    }
    guard (1...10_000_000).contains(seeds ?? 1) else {
      throw ValidationError("--seeds is \(seeds ?? 0), but must be from 1 to 10000000.")
    }
    guard (0.001...1_000_000).contains(hours ?? 1) else {
      throw ValidationError("--hours is \(hours ?? 0), but must be from 0.001 to 1000000.")
    }
    guard (1...3).contains(twins ?? 1) else {
      throw ValidationError("--twins is \(twins ?? 0), but must be from 1 to 3.")
    }
    guard (1...256).contains(jobs ?? 1) else {
      throw ValidationError("--jobs is \(jobs ?? 0), but must be from 1 to 256.")
    }
    guard (1...100_000_000).contains(operations ?? 1) else {
      throw ValidationError("--operations is \(operations ?? 0), but must be from 1 to 100000000.")
    }
    guard history == nil || operations != nil else { throw ValidationError("--history needs --operations") }
    guard html == nil || topology != nil else { throw ValidationError("--html needs --topology") }
    guard !frontRunning || (validators ?? 4 >= 4 && seeds ?? 1 <= 100_000) else {
      throw ValidationError("--front-running needs at least 4 validators, and at most 100000 seeds.")
    }
    try validateAsynchrony()
    let isOtherKind: Bool = family ?? .swarm != .swarm || twins != nil || operations != nil || topology != nil
    guard !frontRunning || (!isOtherKind && campaign == nil && hours == nil && duration == nil) else {
      throw ValidationError("--front-running takes only --seed, --seeds, --validators, --jobs and --json.")
    }
    let shapesNetwork: Bool = family != nil || validators != nil || asynchronous || fallback != nil || duration != nil
    let worlds = [("--interchain", interchain), ("--private", privateBooks), ("--combined", combined)].filter(\.1)
    if let flag = worlds.first?.0 {
      guard !(isOtherKind || shapesNetwork || frontRunning || campaign != nil || hours != nil), worlds.count == 1
      else {
        throw ValidationError("\(flag) takes only --seed, --seeds,\(combined ? " --protocol," : "") --jobs and --json.")
      }
      guard seeds ?? 1 <= 100_000 else { throw ValidationError("\(flag) runs at most 100000 seeds.") }
    }
    guard protocolVersion == nil || combined else { throw ValidationError("--protocol needs --combined") }
    guard (2...newestProtocolVersion).contains(protocolVersion ?? 2) else {
      throw ValidationError("--protocol is \(protocolVersion ?? 0), but must be from 2 to \(newestProtocolVersion).")
    }
    guard seeds == nil || hours == nil else { throw ValidationError("Give either --seeds or --hours.") }
  }

  private func validateAsynchrony() throws {
    let isSeeded: Bool = twins == nil && operations == nil && !frontRunning
    guard !asynchronous || (isSeeded && topology == nil) else {
      throw ValidationError(
        "--asynchronous cannot be combined with --twins, --operations, --front-running or --topology.")
    }
    guard fallback == nil || isSeeded else {
      throw ValidationError(
        "--fallback and --no-fallback cannot be combined with --twins, --operations or --front-running.")
    }
    guard fallback != false || family != .upgrade else {
      throw ValidationError(
        "--no-fallback cannot be combined with --upgrade: a genesis of version 1 has no parameters.")
    }
    guard family != .elections || (fallback != false && validators ?? 4 >= 4) else {
      throw ValidationError("--elections needs the fallback and at least 4 validators.")
    }
  }

  private var chosenFamily: SimulationFamily { family ?? (asynchronous ? .calm : .swarm) }

  func run() async throws {
    if interchain { return try simulateInterchain() }
    if privateBooks { return try simulatePrivateBooks() }
    if combined { return try simulateCombined() }
    if frontRunning { return try measureFrontRunning() }
    if let topology { return try forecast(topology) }
    if let operations { return try judge(operations) }
    let file = try campaign.map { try CampaignFile(path: $0) }
    let progress = Progress("simulate")
    let campaign = Campaign(
      jobs: jobs ?? Campaign.processors, file: file, marks: chosenFamily.marks,
      progress: { progress.update($0) })
    let summary: CampaignSummary
    if let twins {
      summary = try await campaign.runTwins(rounds: twins)
    } else {
      let span = hours.map { Campaign.Span.hours($0) } ?? .seeds(seeds ?? 1)
      summary = try await campaign.run(from: seed, span) { options(seed: $0) }
    }
    progress.finish()
    if json.json {
      Terminal.output.line(summary.runs.count == 1 ? JSONText.render(summary.runs[0]) : JSONText.render(summary))
    } else {
      Terminal.output.write(summary.render(style: Terminal.output.style))
    }
    if let failed = summary.runs.first(where: { !$0.violationList.isEmpty }) {
      throw CommandFailure(
        .failed,
        "seed \(failed.seed) violated an invariant: \(failed.violationList[0])\nrun it again: \(failed.command)")
    }
    if !summary.missingMarks.isEmpty {
      throw CommandFailure(
        .failed, "the campaign never reached: \(summary.missingMarks.joined(separator: ", ")); run more seeds")
    }
  }

  private func options(seed: UInt64) -> SimulationOptions {
    let drawn: SimulationOptions = familyOptions(seed: seed)
    let options: SimulationOptions = asynchronous ? drawn.underScheduler() : drawn
    return fallback.map(options.withFallback) ?? options
  }

  private func familyOptions(seed: UInt64) -> SimulationOptions {
    let duration = duration.map { $0 * Duration64.second }
    let minute = Duration64.minute
    return switch chosenFamily {
    case .swarm: .swarm(seed: seed, validators: validators, duration: duration ?? 10 * minute)
    case .calm where asynchronous:
      .asynchronous(seed: seed, validators: validators ?? 4, duration: duration ?? 20 * Duration64.second)
    case .calm: .calm(seed: seed, validators: validators ?? 4, duration: duration ?? 10 * minute)
    case .storm: .storm(seed: seed, validators: validators, duration: duration ?? minute)
    case .strained: .strained(seed: seed, validators: validators, duration: duration ?? 10 * minute)
    case .crisis: .crisis(seed: seed, validators: validators, duration: duration ?? 2 * minute)
    case .resharing: .resharing(seed: seed, validators: validators, duration: duration ?? 2 * minute)
    case .succession: .succession(seed: seed, validators: validators, duration: duration ?? 2 * minute)
    case .rekey: .rekey(seed: seed, validators: validators, duration: duration ?? 2 * minute)
    case .tuned: .tuned(seed: seed, validators: validators, duration: duration ?? minute)
    case .sealed: .sealed(seed: seed, validators: validators, duration: duration ?? minute)
    case .elections: .elections(seed: seed, validators: validators, duration: duration ?? minute)
    case .systems: .systems(seed: seed, validators: validators, duration: duration ?? minute)
    case .upgrade: .upgrade(seed: seed, validators: validators, duration: duration ?? minute)
    case .stateSync: .stateSync(seed: seed, validators: validators, duration: duration ?? 2 * minute)
    }
  }
}

extension SimulationFamily: EnumerableFlag {
  public static func help(for family: Self) -> ArgumentHelp? {
    switch family {
    case .swarm: "Faults, adversaries, size and load drawn from the seed. (default)"
    case .calm: "No faults, no adversaries: a quiet network under load."
    case .storm: "A small network with several faults per second."
    case .strained: "Like --swarm, with permanently slow links, disks and processors."
    case .crisis: "Price jumps against traders at their margin limit, checked against the reference model."
    case .resharing: "Continuous resharing of the group key, with dishonest signers and dealers."
    case .succession: "Reconfiguration: validators join, leave and rotate keys under faults."
    case .rekey: "Too many validators lose their shares at once, so the group key has to be replaced."
    case .tuned: "Like --storm or --succession, with distant validators that are passed over."
    case .sealed: "Sealed and forged orders under faults, with validators that read, withhold and forge shares."
    case .elections:
      "Elections under the scheduler, with a scripted fault for each seed: liars, crashes, lost shares, Twins."
    case .systems: "Custody, swaps, links, shards and private books under faults, while all clocks jump together."
    case .upgrade: "A network of an older version is upgraded node by node, with faults around the activation."
    case .stateSync:
      "State sync: ledgers are pruned, so nodes that were offline or lost their disks must fetch a checkpoint."
    }
  }
}
