// `novation bench --stress`.

import ArgumentParser
import Benchmarks
import Platform

extension BenchCommand {
  func validateStress(_ accounts: Int) throws {
    let others: [Any?] = [
      dir, sockets.first, etcdPorts.first, custodian, rate, only, actions, link, scale, clients, batches,
    ]
    guard others.allSatisfy({ $0 == nil }), !kill, !siege, !sealed, !shard, !isPrivate else {
      throw ValidationError("--stress takes only --seed and --json.")
    }
    guard (2...1_000_000).contains(accounts) else {
      throw ValidationError("--stress is \(accounts), but must be from 2 to 1000000.")
    }
  }

  func measureStress(_ accounts: Int) throws {
    let progress = Progress("bench")
    defer { progress.finish() }
    let report = try StressBench(accounts: accounts, seed: seed) { progress.update(done: $0, of: accounts, "accounts") }
    progress.finish()
    guard !json else { return Terminal.output.line(JSONText.render(report)) }
    var facts = Facts()
    facts.add("accounts", HumanText.count(Int64(report.accounts)))
    facts.add("positions", HumanText.count(Int64(report.positions)))
    facts.add("moves", String(report.moves))
    facts.add("most defaults", HumanText.count(Int64(report.defaults)))
    facts.add("on the consensus loop", HumanText.duration(report.snapshotNanoseconds))
    facts.add("in total", HumanText.duration(report.totalNanoseconds))
    Terminal.output.show(facts.render(style: Terminal.output.style))
  }
}
