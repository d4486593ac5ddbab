// Weighted linear least squares for a few unknowns, by the normal equations.

struct LeastSquares {
  /// Each row ends with its right-hand side.
  private var rows: [[Double]]

  init(unknowns: Int) {
    rows = Array(repeating: Array(repeating: 0, count: unknowns + 1), count: unknowns)
  }

  /// Adds the equation `coefficients . x = value`, whose residual is multiplied by `weight`.
  mutating func add(_ coefficients: [Double], equals value: Double, weight: Double) {
    let equation: [Double] = coefficients + [value]
    for row in rows.indices where coefficients[row] != 0 {
      let factor: Double = weight * weight * coefficients[row]
      for column in equation.indices { rows[row][column] += factor * equation[column] }
    }
  }

  /// Nil if the equations do not determine a finite solution. The matrix is positive definite, so no pivoting is needed.
  func solve() -> [Double]? {
    var rows: [[Double]] = self.rows
    for pivot in rows.indices {
      guard rows[pivot][pivot] > 0 else { return nil }
      for row in rows.indices where row != pivot {
        let factor: Double = rows[row][pivot] / rows[pivot][pivot]
        rows[row] = zip(rows[row], rows[pivot]).map { $0 - factor * $1 }
      }
    }
    let solution: [Double] = rows.indices.map { rows[$0][rows.count] / rows[$0][$0] }
    return solution.allSatisfy(\.isFinite) ? solution : nil
  }
}
