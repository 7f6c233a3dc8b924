import { expect, test } from 'vitest'
import { momentAt } from '../../../../src/main/java/runtime/moments.ts'
import { outcomeOf, ROWS } from './library-table.ts'

// test/peers/java checks the same table with the real languages.
test.each([...Map.groupBy(ROWS, ({ section }) => section)])('gives the values of Java in %s', (_, rows) => {
  expect(rows.map((row) => [row.text, outcomeOf(row)])).toEqual(rows.map((row) => [row.text, row.expected]))
})

test.each(['Europe/BERLIN', 'est', 'Europe/Nowhere'])('does not guess the time zone %s', (zone) => {
  expect(() => momentAt(0, zone)).toThrow(`the time zone ${zone}`)
})
