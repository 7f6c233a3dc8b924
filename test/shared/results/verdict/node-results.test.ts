import { expect, test } from 'vitest'
import { ledgerOf, newNodeTotal } from '../../../../src/shared/results/counting/totals/node-total.ts'
import { nodeResults } from '../../../../src/shared/results/verdict/node-results.ts'

test('the iterations that nodes have started add up to those of the run, also if one was lost in the middle of some', () => {
  const node = (started: number, completed: number, lostAtMs: number | null) => {
    const total = newNodeTotal()
    return { ...total, counts: { ...total.counts, planned: started, started, completed }, lostAtMs }
  }
  const totals = new Map(Object.entries({ a: node(29, 25, 11_000), b: node(75, 75, null) }))
  const nodes = ['a', 'b'].map((id) => ({ id, name: id }))
  expect(nodeResults(nodes, totals, [])).toMatchObject([{ started: 25, share: 0.25 }, { started: 75 }])
  expect(ledgerOf(totals.values(), 0, true)).toMatchObject({ started: 100, lost: 4 })
})
