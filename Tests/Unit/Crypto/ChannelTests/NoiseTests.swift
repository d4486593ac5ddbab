// Noise handshakes against published vectors and against interference.

import Channel
import Primitives
import Sodium
import Testing

@Suite struct NoiseTests {
  /// Both sides of a handshake.
  struct Pair {
    var initiator: NoiseHandshake
    var responder: NoiseHandshake

    /// Writes with one side and reads with the other; returns the message and the payload that arrived.
    mutating func exchange(_ payload: [UInt8], fromInitiator: Bool) throws -> (message: [UInt8], payload: [UInt8]) {
      var message: [UInt8] = []
      var received: [UInt8] = []
      if fromInitiator {
        try initiator.write(payload: payload, into: &message)
        try message.withUnsafeBytes { try responder.read($0, into: &received) }
      } else {
        try responder.write(payload: payload, into: &message)
        try message.withUnsafeBytes { try initiator.read($0, into: &received) }
      }
      return (message, received)
    }
  }

  static func bytes(_ hex: String) throws -> [UInt8] { try #require(Hex.decode(hex)) }

  static func key(_ hex: String) throws -> AgreementKey {
    let bytes = try bytes(hex)
    return try #require(AgreementKey(bytes))
  }

  static func presharedKey(_ keys: [String]?) throws -> SecretBytes? {
    guard let keys else { return nil }
    let first = try #require(keys.first)
    return SecretBytes(copying: try bytes(first))
  }

  static func pair(_ vector: NoiseVector, _ pattern: NoisePattern) throws -> Pair {
    let remote = try vector.initRemoteStatic.map { try #require(AgreementPublicKey(hex: $0)) }
    return Pair(
      initiator: NoiseHandshake(
        pattern, as: .initiator, identity: try key(vector.initStatic), ephemeral: try key(vector.initEphemeral),
        remoteStatic: remote, presharedKey: try presharedKey(vector.initPsks),
        prologue: try Self.bytes(vector.initPrologue)),
      responder: NoiseHandshake(
        pattern, as: .responder, identity: try key(vector.respStatic), ephemeral: try key(vector.respEphemeral),
        presharedKey: try presharedKey(vector.respPsks), prologue: try Self.bytes(vector.respPrologue)))
  }

  @Test(.enabled(if: NoiseVectors.present, "shared vectors are absent"), arguments: NoisePattern.allCases)
  func vectorsHold(_ pattern: NoisePattern) throws {
    let vectors = try NoiseVectors.load().filter { $0.protocolName == pattern.protocolName }
    #expect(vectors.count == 1)
    for vector in vectors {
      var pair = try Self.pair(vector, pattern)
      var fromInitiator = true
      var index = 0
      while !(pair.initiator.isFinished && pair.responder.isFinished) {
        let message = vector.messages[index]
        let payload = try Self.bytes(message.payload)
        let sent = try pair.exchange(payload, fromInitiator: fromInitiator)
        #expect(Hex.encode(sent.message) == message.ciphertext, "handshake message \(index)")
        #expect(sent.payload == payload)
        #expect(pair.initiator.hash == pair.responder.hash)
        index += 1
        fromInitiator.toggle()
      }
      #expect(Hex.encode(pair.initiator.hash) == vector.handshakeHash)
      #expect(pair.initiator.remoteStatic == (try Self.key(vector.respStatic)).publicKey)
      #expect(pair.responder.remoteStatic == (try Self.key(vector.initStatic)).publicKey)
      var (initiator, responder) = (try pair.initiator.transport(), try pair.responder.transport())
      #expect(vector.messages.count - index >= 3)
      for message in vector.messages[index...] {
        let payload = try Self.bytes(message.payload)
        let sealed = try fromInitiator ? Self.seal(payload, &initiator.send) : Self.seal(payload, &responder.send)
        #expect(Hex.encode(sealed) == message.ciphertext)
        let opened = try fromInitiator ? Self.open(sealed, &responder.receive) : Self.open(sealed, &initiator.receive)
        #expect(opened == payload)
        fromInitiator.toggle()
      }
    }
  }

  static func seal(_ text: [UInt8], _ cipher: inout NoiseCipher) throws -> [UInt8] {
    var sealed: [UInt8] = []
    try text.withUnsafeBytes {
      try cipher.encrypt($0, authenticating: UnsafeRawBufferPointer(start: nil, count: 0), appendingTo: &sealed)
    }
    return sealed
  }

  static func open(_ sealed: [UInt8], _ cipher: inout NoiseCipher) throws -> [UInt8] {
    var text: [UInt8] = []
    try sealed.withUnsafeBytes {
      try cipher.decrypt($0, authenticating: UnsafeRawBufferPointer(start: nil, count: 0), appendingTo: &text)
    }
    return text
  }

  /// A pair of any pattern from fixed keys.
  static func pair(_ pattern: NoisePattern, remote: AgreementPublicKey? = nil) throws -> Pair {
    let keys = try (0..<4).map { try #require(AgreementKey([UInt8](repeating: UInt8($0 + 1), count: 32))) }
    let psk = pattern.hasPresharedKey ? SecretBytes(copying: [UInt8](repeating: 9, count: 32)) : nil
    return Pair(
      initiator: NoiseHandshake(
        pattern, as: .initiator, identity: keys[0], ephemeral: keys[1],
        remoteStatic: pattern.knowsResponder ? remote ?? keys[2].publicKey : nil, presharedKey: psk, prologue: [7]),
      responder: NoiseHandshake(
        pattern, as: .responder, identity: keys[2], ephemeral: keys[3], presharedKey: psk, prologue: [7]))
  }

  @Test(arguments: NoisePattern.allCases)
  func everyByteOfEveryMessageMatters(_ pattern: NoisePattern) throws {
    var honest = try Self.pair(pattern)
    var fromInitiator = true
    while !(honest.initiator.isFinished && honest.responder.isFinished) {
      var message: [UInt8] = []
      if fromInitiator {
        try honest.initiator.write(payload: [1, 2, 3], into: &message)
      } else {
        try honest.responder.write(payload: [1, 2, 3], into: &message)
      }
      let reader = fromInitiator ? honest.responder : honest.initiator
      for index in message.indices {
        var tampered = message
        tampered[index] ^= 0x40
        // The plain text of XX's first message is bound by the hash alone: the next message then fails.
        let bound = reader.hash
        #expect(Self.refuses(reader, tampered) || Self.hash(reader, tampered) != Self.hash(reader, message))
        #expect(reader.hash == bound)
        if !(pattern == .xx && message.count == 35) { #expect(Self.refuses(reader, tampered), "byte \(index)") }
      }
      for length in 0..<message.count where !(pattern == .xx && message.count == 35 && length >= 32) {
        #expect(Self.refuses(reader, Array(message.prefix(length))), "length \(length)")
      }
      var payload: [UInt8] = []
      try message.withUnsafeBytes {
        if fromInitiator {
          try honest.responder.read($0, into: &payload)
        } else {
          try honest.initiator.read($0, into: &payload)
        }
      }
      #expect(payload == [1, 2, 3])
      fromInitiator.toggle()
    }
  }

  static func refuses(_ handshake: NoiseHandshake, _ message: [UInt8]) -> Bool {
    var copy = handshake
    var payload: [UInt8] = []
    do {
      try message.withUnsafeBytes { try copy.read($0, into: &payload) }
      return false
    } catch {
      return payload.isEmpty && !copy.readsNext && !copy.writesNext && !copy.isFinished
    }
  }

  static func hash(_ handshake: NoiseHandshake, _ message: [UInt8]) -> [UInt8] {
    var copy = handshake
    var payload: [UInt8] = []
    try? message.withUnsafeBytes { try copy.read($0, into: &payload) }
    return copy.hash
  }

  @Test func outOfTurnIsRefused() throws {
    var pair = try Self.pair(.ik)
    var bytes: [UInt8] = []
    #expect(throws: NoiseError.outOfTurn) { try pair.responder.write(payload: [], into: &bytes) }
    #expect(throws: NoiseError.outOfTurn) {
      try bytes.withUnsafeBytes {
        var none: [UInt8] = []; try pair.initiator.read($0, into: &none)
      }
    }
    #expect(throws: NoiseError.outOfTurn) { _ = try pair.initiator.transport() }
    #expect(bytes.isEmpty)
  }

  @Test func rekeyChangesTheKeyAndKeepsTheNonce() throws {
    var pair = try Self.pair(.ik)
    _ = try pair.exchange([], fromInitiator: true)
    _ = try pair.exchange([], fromInitiator: false)
    var send = try pair.initiator.transport().send
    var receive = try pair.responder.transport().receive
    #expect(try Self.open(Self.seal([1], &send), &receive) == [1])
    let before = try Self.seal([2], &send)
    var stale = receive
    #expect(try Self.open(before, &receive) == [2])
    send.rekey()
    let after = try Self.seal([3], &send)
    #expect(throws: NoiseError.authenticationFailed) { _ = try Self.open(after, &receive) }
    receive.rekey()
    #expect(receive.nonce == 2)
    #expect(try Self.open(after, &receive) == [3])
    #expect(throws: NoiseError.authenticationFailed) { _ = try Self.open(after, &stale) }
  }
}
