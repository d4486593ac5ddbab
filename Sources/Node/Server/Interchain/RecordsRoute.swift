// `POST /v1/records`: any records of the final state, by table and key. Nothing here waits for the disk.

import APIModel
import Clearing
import Execution
import Hummingbird
import Interchain
import Ledger
import NIOCore
import Node
import Platform
import Primitives
import Replica
import Wire

struct RecordsRoute: Sendable {
  private typealias Reading = (values: RecordValues, paths: [StateProof])

  let api: APIServer

  func answer(_ request: Request) async throws -> Response {
    let options: ReadOptions = try ReadOptions(request)
    let after: Height? = try request.uri.queryParameters.height("after")
    let names: [RecordName] = try await names(in: request)
    guard options.wantsProof else {
      if let after { _ = await api.host.waitFinal(after + 1, timeout: options.timeout) }
      return APIResponse.bytes(
        try await api.read(options) { try Self.read(names, in: $0, at: $1, paths: false) }.values)
    }
    if let after { _ = await api.host.waitProven(after + 1, timeout: options.timeout) }
    return try await api.host.withCertificates { try await prove(names, options) }
  }

  private func prove(_ names: [RecordName], _ options: ReadOptions) async throws -> Response {
    let deadline: Instant = Clock.monotonic + options.timeout
    let prove: @Sendable (inout Replica, ReadPoint) throws -> Reading = {
      try Self.read(names, in: $0, at: $1, paths: true)
    }
    // Not every height gets a certificate of its own.
    while true {
      let newest = try await api.read(options, prove)
      let isHalted = try await api.isBeyondCertificates(options)
      if !isHalted, let response = try await certified(newest, of: names, by: deadline) { return response }
      if isHalted || Clock.monotonic >= deadline {
        // PROOF-3
        guard let earlier = try await api.readLastCertified(options, prove),
          let response = try await certified(earlier, of: names, by: deadline)
        else { throw APIServer.notCertified(newest.values.height) }
        return response
      }
      try await Task.sleep(for: .milliseconds(2))
    }
  }

  /// Nil if the height that was read gets no certificate in time.
  private func certified(_ reading: Reading, of names: [RecordName], by deadline: Instant) async throws -> Response? {
    let timeout = max(0, deadline - Clock.monotonic)
    guard let certificate = try await api.ownCertificate(at: reading.values.height, timeout: timeout) else {
      return nil
    }
    let entries = names.indices.map {
      CertifiedRecords.Entry(name: names[$0], value: reading.values.values[$0], proof: reading.paths[$0])
    }
    return APIResponse.bytes(CertifiedRecords(certificate: certificate, entries: entries))
  }

  private func names(in request: Request) async throws -> [RecordName] {
    let body: ByteBuffer = try await request.readBody(limit: Int(api.limits.requestBody))
    do throws(WireError) {
      return try WireReader.decode(RecordsRequest.self, from: Array(body.readableBytesView)).names
    } catch {
      throw APIError.malformed(
        "the body is not a list of record names: \(error)", hint: "See 'Records' in docs/spec/operations/http.md.")
    }
  }

  private static func read(
    _ names: [RecordName], in replica: Replica, at point: ReadPoint, paths wantsPaths: Bool
  ) throws(APIError) -> Reading {
    var lookup: RecordLookup = RecordLookup(names, bytesMax: RecordsRequest.answerBytesMax)
    lookup.search(replica.clearing)
    lookup.search(replica.system.tables)
    if wantsPaths, names.contains(where: { isPrematureWithdrawal($0, in: replica) }) { throw APIServer.undecided }
    let paths: [StateProof] = wantsPaths ? names.map { replica.tree.proof(table: $0.table, key: $0.key) } : []
    guard paths.reduce(lookup.bytes, { $0 + 32 * $1.siblings.count }) <= RecordsRequest.answerBytesMax else {
      throw APIError(
        .contentTooLarge, "tooLarge", "the answer would exceed \(RecordsRequest.answerBytesMax) bytes",
        hint: "Ask for fewer records at a time.")
    }
    let values: RecordValues = RecordValues(
      height: point.height, time: replica.clearing.statistics.timestamp,
      stateRoot: Digest(hex: point.stateRoot) ?? .zero, values: lookup.values)
    return (values, paths)
  }

  private static func isPrematureWithdrawal(_ name: RecordName, in replica: Replica) -> Bool {
    guard name.table == ClearingTable.withdrawals, let key = try? WireReader.decode(WithdrawalKey.self, from: name.key),
      let record = replica.clearing.withdrawal(key.number)
    else { return false }
    return RecordProofs.isPremature(record, in: replica)
  }
}

extension APIResponse {
  static func bytes(_ value: some WireEncodable) -> Response {
    Response(
      status: .ok, headers: [.contentType: MediaType.bytes],
      body: ResponseBody(byteBuffer: ByteBuffer(bytes: value.wireBytes)))
  }
}
