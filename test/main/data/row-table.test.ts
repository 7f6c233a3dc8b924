import { expect, it } from 'vitest'
import { openData } from '../../../src/main/data/open-data.ts'
import { RowTable } from '../../../src/main/data/row-table.ts'

async function tableOf(rows: number, width: number) {
  const lines = Array.from({ length: rows }, (_, id) => `${id},${'x'.repeat(width)}\n`)
  const content = `id,text\n${lines.join('')}`
  const [shared] = await openData({
    data: { d: { csv: 'd.csv', mode: 'random', columns: ['id', 'text'], rows, content } },
  })
  return new RowTable(shared!)
}

it.each([
  [40_001, 10, 32],
  [5001, 1500, 4],
  [1100, 5000, 1],
])('reads %i rows of %i bytes in blocks of %i', async (rows, width, rowsPerBlock) => {
  const table = await tableOf(rows, width)
  expect(table.shared.rowsPerBlock).toBe(rowsPerBlock)
  const ids = [...Array(rows).keys()]
  expect(ids.map((id) => Number(table.row(id)[0]))).toEqual(ids)
})

it('does not keep all rows of a file with large rows', async () => {
  const table = await tableOf(20, 1_000_000)
  const first = table.row(0)
  expect(table.row(0)).toBe(first)
  for (let id = 1; id < 20; id++) table.row(id)
  expect(table.row(0) === first).toBe(false)
})

it('keeps the digits of the numbers in a JSON line', async () => {
  const content = '{"price":19.90,"share":0.123456789012345678,"list":[1.0]}\n'
  const [shared] = await openData({
    data: { d: { jsonl: 'd.jsonl', mode: 'random', columns: ['price', 'share', 'list'], rows: 1, content } },
  })
  expect(new RowTable(shared!).row(0)).toEqual(['19.90', '0.123456789012345678', '[1.0]'])
})
