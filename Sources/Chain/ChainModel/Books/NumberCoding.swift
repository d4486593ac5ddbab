// Lists of integers and optional integers on the wire, in the same form as lists and optionals of records.

package import Wire

extension WireWriter {
  package mutating func write(numbers: [some FixedWidthInteger]) {
    write(UInt32(truncatingIfNeeded: numbers.count))
    for number in numbers { write(number) }
  }

  package mutating func write(optional number: (some FixedWidthInteger)?) {
    write(number != nil)
    if let number { write(number) }
  }

  package mutating func write(optionalNumbers numbers: [some FixedWidthInteger]?) {
    write(numbers != nil)
    if let numbers { write(numbers: numbers) }
  }
}

extension WireReader {
  package mutating func readNumbers<Number: FixedWidthInteger>(limit: Int) throws(WireError) -> [Number] {
    var numbers: [Number] = []
    for _ in 0..<(try readCount(limit: limit)) { numbers.append(try read(Number.self)) }
    return numbers
  }

  package mutating func readOptionalNumber<Number: FixedWidthInteger>() throws(WireError) -> Number? {
    try readBool() ? try read(Number.self) : nil
  }

  mutating func readOptionalNumbers<Number: FixedWidthInteger>(limit: Int) throws(WireError) -> [Number]? {
    guard try readBool() else { return nil }
    let numbers: [Number] = try readNumbers(limit: limit)
    return numbers
  }
}
