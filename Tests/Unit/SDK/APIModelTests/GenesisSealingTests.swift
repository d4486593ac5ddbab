// The `sealing` section of a genesis file.

import APIModel
import Execution
import Platform
import Primitives
import Testing

@Suite struct GenesisSealingTests {
  private func file(_ sealing: String?, parameters: [String: Int64]? = nil) throws -> GenesisFile {
    let key = "58" + String(repeating: "66", count: 31)
    var file = try GenesisFile.create(
      name: "net", network: "main", time: 1_767_600_000 * Duration64.second, underlyings: ["BTC"], custodian: key,
      listingAuthority: key)
    file.validators = [.init(name: "v", key: key, address: "host:1")]
    file.sealing = try sealing.map { try JSONText.read(strictly: Array($0.utf8)) }
    file.parameters = parameters
    return file
  }

  private func fault(_ file: GenesisFile) -> String {
    #expect(throws: GenesisError.self) { try file.genesis() }?.description ?? ""
  }

  @Test func theSectionIsAnotherSpellingOfTheParameters() throws {
    let section = try file(#"{"windowMilliseconds": 100, "fee": "0.02"}"#)
    let spelled = try file(
      nil, parameters: ["sealing": 1, "sealingWindowMilliseconds": 100, "sealingFeeMicros": 20_000])
    #expect(try section.genesis().chain == spelled.genesis().chain)
    #expect(try file("{}").genesis().chain == file(nil, parameters: ["sealing": 1]).genesis().chain)
    #expect(try file("{}").genesis().chain != file(nil).genesis().chain)
    for file in [section, try file("{}")] {
      let read: GenesisFile = try JSONText.read(strictly: Array(file.render().utf8))
      #expect(try read.genesis().chain == file.genesis().chain && read.render() == file.render())
    }
  }

  @Test func conflictsAndBadValuesAreNamed() throws {
    #expect(
      fault(try file("{}", parameters: ["sealing": 0])).contains("\"sealing\" is also set by the sealing section"))
    #expect(
      fault(try file(#"{"fee": "1"}"#, parameters: ["sealingFeeMicros": 5])).contains("\"sealingFeeMicros\" is also"))
    for fee in ["-1", "100.000001", "0.0000001", "free", "99999999999999999999"] {
      #expect(fault(try file(#"{"fee": "\#(fee)"}"#)).hasPrefix("sealing.fee"))
    }
    for window in [-1, 2_001, Int64.max] {
      #expect(fault(try file(#"{"windowMilliseconds": \#(window)}"#)).hasPrefix("sealing.windowMilliseconds"))
    }
    var keyless = try file("{}")
    keyless.keys = .init(epochBlocks: 0)
    #expect(fault(keyless).contains("need a group key"))
    var old = try file("{}")
    old.protocolVersion = nil
    #expect(fault(old).contains("need \"protocolVersion\": 2"))
  }

  @Test func aGenesisWithoutSealingSaysWhatEnablesIt() throws {
    #expect(try file("{}").sealingWarning == nil)
    #expect(try file(nil, parameters: ["sealing": 1]).sealingWarning == nil)
    var off = try file(nil)
    #expect(off.sealingWarning?.hasSuffix("`novation validator propose parameter sealing 1`") == true)
    off.protocolVersion = nil
    #expect(off.sealingWarning?.contains("from protocol version 2") == true)
    off.keys = .init(epochBlocks: 0)
    #expect(off.sealingWarning?.hasPrefix("sealed orders need a group key") == true)
  }

  @Test func aResumedChainDropsTheSection() throws {
    let former = try file("{}")
    let point = ResumePoint(
      chain: try former.genesis().chain, height: 9, block: .zero, timestamp: 0, stateRoot: .zero, groupKey: .zero,
      committee: 1)
    var resumed = try GenesisFile.resume(point, former: former, name: nil)
    #expect(resumed.sealing == nil && resumed.sealingWarning == nil)
    resumed.sealing = former.sealing
    #expect(fault(resumed).contains("a resumed chain keeps the parameters"))
  }
}
