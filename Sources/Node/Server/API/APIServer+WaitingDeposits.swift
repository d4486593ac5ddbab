// `GET /v1/waiting-deposits`: what a lone custodian has booked beyond its daily allowance (CUSTODY-13).

import APIModel
import Clearing
import Hummingbird
import Primitives
import Replica

extension APIServer {
  private static let waitingDepositLimits: ClosedRange<Int> = 1...1_000
  private static let waitingDepositsPerPage: Int = 200

  func waitingDeposits(_ request: Request) async throws -> Response {
    let query = request.uri.queryParameters
    let account = try query.account("account")
    guard let limit = query["limit"].map({ Int($0) }) ?? Self.waitingDepositsPerPage,
      Self.waitingDepositLimits.contains(limit)
    else {
      throw APIError.malformed("limit is out of range", hint: "Use 1 to \(Self.waitingDepositLimits.upperBound).")
    }
    guard let first = query["cursor"].map({ Digest(hex: String($0)) }) ?? .zero else {
      throw APIError.malformed("cursor is not 64 hexadecimal digits", hint: "Use the `next` of the page before.")
    }
    return APIResponse.json(
      try await read(try ReadOptions(request)) { replica, point in
        let found = replica.clearing.custody.tables.delays.waiting().filter { reference, record in
          reference.words >= first.words && (account == nil || record.account == account)
        }
        return WaitingDepositsDocument(
          deposits: found.prefix(limit).map { WaitingDepositDocument($0.reference, $0.record) },
          next: found.dropFirst(limit).first?.reference, allowanceLeft: replica.clearing.depositAllowanceLeft, point)
      })
  }
}

extension WaitingDepositDocument {
  init(_ reference: Digest, _ record: WaitingDeposit) {
    self.init(reference: reference, account: record.account, amount: record.amount, due: record.due)
  }
}
