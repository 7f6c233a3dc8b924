import { BINS } from '../../../../shared/results/heat.ts'
import { isRecord } from '../../../../shared/records.ts'

/**
 * JSON values rearranged so that the same field of all of them is in one list. Such lists compress much better than the
 * values themselves. Nothing is lost, whatever fields a point has. This form is stored: do not change it.
 */
export type Column =
  | { values: unknown[] }
  /** Objects. Each has the keys `shapes[shapeOf[row]]`. */
  | { shapes: string[][]; shapeOf: number[]; fields: [key: string, column: Column][] }
  /** Arrays, with a column for each index. */
  | { lengths: number[]; items: Column[] }
  /** Cells of the heat map, with the counts of each bin. */
  | { rows: number; bins: [bin: number, counts: number[]][] }

export function toColumn(values: unknown[]): Column {
  if (values.every(isHeat)) return heatColumn(values)
  if (values.every(isList)) {
    const lengths = values.map(({ length }) => length)
    const itemsAt = (index: number): unknown[] =>
      values.filter(({ length }) => index < length).map((list) => list[index])
    return { lengths, items: Array.from({ length: Math.max(...lengths) }, (_, index) => toColumn(itemsAt(index))) }
  }
  return values.every(isRecord) ? objectColumn(values) : { values }
}

export function fromColumn(column: Column): unknown[] {
  if ('values' in column) return column.values
  if ('bins' in column) {
    const rows = Array.from({ length: column.rows }, (): number[] => [])
    for (const [bin, counts] of column.bins)
      for (let row = 0; row < counts.length; row++) if (counts[row] !== 0) rows[row]!.push(bin, counts[row]!)
    return rows
  }
  if ('lengths' in column) {
    const items = column.items.map(readerOf)
    return column.lengths.map((length) => items.slice(0, length).map((next) => next()))
  }
  const fields = new Map(column.fields.map(([key, field]) => [key, readerOf(field)]))
  return column.shapeOf.map((shape) => {
    const object: Record<string, unknown> = {}
    for (const key of column.shapes[shape]!) object[key] = fields.get(key)!()
    return object
  })
}

function readerOf(column: Column): () => unknown {
  const values = fromColumn(column)
  let next = 0
  return () => values[next++]
}

function objectColumn(objects: Record<string, unknown>[]): Column {
  const shapes: string[][] = []
  const shapeOf = objects.map((object) => {
    const keys = Object.keys(object)
    const known = shapes.findIndex((shape) => shape.length === keys.length && shape.every((key, i) => key === keys[i]))
    return known >= 0 ? known : shapes.push(keys) - 1
  })
  const valuesOf = (key: string): unknown[] =>
    objects.filter((object) => Object.hasOwn(object, key)).map((object) => object[key])
  return { shapes, shapeOf, fields: [...new Set(shapes.flat())].map((key) => [key, toColumn(valuesOf(key))]) }
}

function heatColumn(rows: number[][]): Column {
  const bins = new Map<number, number[]>()
  rows.forEach((cells, row) => {
    for (let i = 0; i < cells.length; i += 2) {
      const bin = cells[i]!
      if (!bins.has(bin))
        bins.set(
          bin,
          rows.map(() => 0),
        )
      bins.get(bin)![row] = cells[i + 1]!
    }
  })
  return { rows: rows.length, bins: [...bins].sort(([one], [other]) => one - other) }
}

/** Whether a value has the form of `heatOf`: pairs of a bin and its count, in ascending order. */
function isHeat(value: unknown): value is number[] {
  return (
    isList(value) &&
    value.length % 2 === 0 &&
    value.every(
      (cell, i) =>
        typeof cell === 'number' && (i % 2 === 1 ? cell > 0 : cell < BINS && (i === 0 || cell > Number(value[i - 2]))),
    )
  )
}

function isList(value: unknown): value is unknown[] {
  return Array.isArray(value)
}
