// A local network's directory: made once, never mistaken for another thing. Nothing is started here.

import TestSupport
import APIModel
import DevTools
import Execution
import Glibc
import Node
import Platform
import Primitives
import Testing

@Suite struct DevnetTests {
  @Test func aNewNetworkHasEverythingANodeNeeds() throws {
    let directory = TemporaryDirectory()
    var options = DevnetOptions()
    options.validators = 3
    let devnet = try Devnet.create(at: directory.path + "/net", options: options)
    #expect(devnet.nodeCount == 3)
    #expect(devnet.runningCount == 0)
    for node in 0..<3 {
      let process = try NodeSetup(configurationPath: devnet.layout.configuration(node))
      let check = try process.check()
      #expect(check.description.contains("validator \(node) of 3 of chain \(devnet.document.chainId)"))
      #expect(check.index == node && check.hasJournal && check.warning == nil)
    }
    let genesis = try GenesisFile.load(devnet.layout.genesis)
    #expect(try genesis.genesis().chain.hex == devnet.document.chainId)
    // Out of it a validator posts its bond.
    for validator in genesis.validators {
      #expect(genesis.accounts.contains { $0.account == validator.key && $0.amount == "1000000.000000" })
    }
    #expect(try Devnet(at: directory.path + "/net").document.keys.map(\.name).contains("alice"))
  }

  @Test(arguments: [(2, true, true), (2, false, false), (1, true, false)] as [(UInt32, Bool, Bool)])
  func sealingIsOnUnlessRefusedOrTheVersionLacksIt(version: UInt32, allowsSealing: Bool, isOn: Bool) throws {
    let directory = TemporaryDirectory()
    var options = DevnetOptions()
    (options.protocolVersion, options.allowsSealing) = (version, allowsSealing)
    let devnet = try Devnet.create(at: directory.path + "/net", options: options)
    #expect((try GenesisFile.load(devnet.layout.genesis).sealing != nil) == isOn)
  }

  @Test(arguments: [(7, true, true), (7, false, false), (6, true, false)] as [(UInt32, Bool, Bool)])
  func `PERP-1 A devnet lists a perpetual for each underlying if it can`(version: UInt32, lists: Bool, hasThem: Bool)
    throws
  {
    let directory = TemporaryDirectory()
    var options = DevnetOptions()
    (options.protocolVersion, options.listInstruments) = (version, lists)
    let devnet = try Devnet.create(at: directory.path + "/net", options: options)
    let names = try GenesisFile.load(devnet.layout.genesis).instruments.map(\.name)
    #expect(names.filter { $0.hasSuffix("-PERP") } == (hasThem ? ["BTC-PERP", "ETH-PERP"] : []))
  }

  @Test func aNetworkLikeAnotherSharesItsTradersAndMarketButNotItsChain() throws {
    let directory = TemporaryDirectory()
    var options = DevnetOptions()
    (options.seed, options.clockRate, options.clockStart) = (7, 60, 1_774_429_200 * Duration64.second)
    let first = try Devnet.create(at: directory.path + "/a", options: options)
    options = DevnetOptions()
    options.model = first
    let second = try Devnet.create(at: directory.path + "/b", options: options)
    #expect(second.document.keys.map(\.account) == first.document.keys.map(\.account))
    #expect(second.document.seed == 7 && second.document.chainId != first.document.chainId)
    let (one, other) = (try GenesisFile.load(first.layout.genesis), try GenesisFile.load(second.layout.genesis))
    #expect(other.time == one.time && other.clockStart == one.clockStart && other.clockRate == 60)
    #expect(other.instruments.map(\.name) == one.instruments.map(\.name))
  }

  @Test func whatIsThereIsNotOverwritten() throws {
    let directory = TemporaryDirectory()
    #expect(throws: DevnetError.self) { try Devnet(at: directory.path) }
    try FileAccess.write([1], to: directory.path + "/something", mode: 0o600)
    #expect(throws: DevnetError.self) { try Devnet.create(at: directory.path, options: DevnetOptions()) }
    #expect(FileAccess.names(in: directory.path) == ["something"])
  }

  @Test func aProcessIdThatPassedToAnotherProgramIsNotTheNode() throws {
    let directory = TemporaryDirectory()
    var options = DevnetOptions()
    options.validators = 1
    let devnet = try Devnet.create(at: directory.path + "/net", options: options)
    try FileAccess.write(Array("\(getpid())\n".utf8), to: devnet.layout.pidFile(0), mode: 0o600)
    #expect(devnet.pid(of: 0) == getpid())
    #expect(!devnet.isRunning(0))
  }

  @Test func aNetworkThatDoesNotAnswerSaysSo() async throws {
    let directory = TemporaryDirectory()
    let devnet = try Devnet.create(at: directory.path + "/net", options: DevnetOptions())
    let status = await devnet.statusDocument()
    #expect(status.nodes.map(\.isRunning) == [false, false, false, false])
    #expect(status.agreement == nil)
    #expect(status.render(style: Style(isOn: false)).contains("stopped"))
  }

  @Test func sizesAndPathsOutOfRangeAreRefused() throws {
    let directory = TemporaryDirectory()
    var options = DevnetOptions()
    options.validators = 0
    #expect(throws: DevnetError.self) { try Devnet.create(at: directory.path + "/a", options: options) }
    let long = directory.path + "/" + String(repeating: "x", count: 120)
    #expect(throws: DevnetError.self) { try Devnet.create(at: long, options: DevnetOptions()) }
  }
}
