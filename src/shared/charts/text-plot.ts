import { PERIOD_SECONDS, shortTick } from '../format.ts'
import type { CapacityView } from '../results/capacity.ts'
import type { TradeOff } from '../results/views/level-figures.ts'
import { linearTicks } from '../ticks.ts'

const [COLUMNS, ROWS] = [56, 10]
const SIGNS = { held: '●', failed: '✕', untrusted: '▲' }

/** A chart in lines of text, for the terminal and Markdown. Each mark has its load beside it, where there is room. */
export function textPlot({ by, shownPer = 's' }: CapacityView, { x, y, points }: TradeOff): string[] {
  const right = Math.max(0, ...points.map((point) => point.x)) || 1
  const top = Math.max(y.limit ?? 0, ...points.map((point) => point.y)) || 1
  const columnOf = (value: number): number => Math.round((COLUMNS * Math.max(0, value)) / right)
  const rowOf = (value: number): number => Math.round((ROWS * Math.max(0, value)) / top)
  const limitRow = y.limit === undefined ? -1 : rowOf(y.limit)
  const grid = Array.from({ length: ROWS + 1 }, (_, row) =>
    Array<string>(COLUMNS + 8).fill(row === limitRow ? '┄' : ' '),
  )
  // Loads above the limit of the target often share a place.
  const places = [...Map.groupBy(points, (point) => `${rowOf(point.y)} ${columnOf(point.x)}`).values()]
  for (const point of points) grid[rowOf(point.y)]![columnOf(point.x)] = SIGNS[point.hold.outcome!]
  for (const together of places) {
    const names = together.map(({ hold }) => shortTick(hold.rate * (by === 'users' ? 1 : PERIOD_SECONDS[shownPer])))
    write(grid[rowOf(together[0]!.y)]!, columnOf(together[0]!.x) + 1, ` ${names.join(', ')}`)
  }
  const labels = new Map([0, top].map((value) => [rowOf(value), y.tick(Number(value.toPrecision(3)))]))
  if (y.limit !== undefined) labels.set(limitRow, y.tick(y.limit))
  const width = Math.max(...[...labels.values()].map(({ length }) => length))
  const ticks = Array<string>(COLUMNS + 12).fill(' ')
  for (const tick of linearTicks(right, 6)) write(ticks, columnOf(tick), `${x.tick(tick)} `)
  return [
    ...grid.map((cells, row) => `${(labels.get(row) ?? '').padStart(width)} │${cells.join('')}`).reverse(),
    `${' '.repeat(width)} └${'─'.repeat(COLUMNS + 8)}`,
    `${' '.repeat(width)}  ${ticks.join('')}`,
  ].map((line) => line.trimEnd())
}

/** Writes nothing if the place is taken. */
function write(cells: string[], from: number, text: string): void {
  if (cells.slice(from, from + text.length).every((cell) => cell === ' ' || cell === '┄'))
    cells.splice(from, text.length, ...text.split(''))
}
