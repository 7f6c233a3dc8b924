import { expect, test } from 'vitest'
import { withFleet } from './simulate.ts'

const SEEDS = Array.from({ length: 20 }, (_, index) => index + 1)

/** Kills the master of an idle cluster whose nodes send their heartbeats at different instants of a second. */
async function successorWith(seed: number): Promise<string | undefined> {
  return withFleet(seed, {}, async (fleet) => {
    const master = fleet.node('master', 'auto', 9)
    for (const [id, priority] of Object.entries({ best: 8, second: 7, third: 6 })) {
      await fleet.pass(1000 + 1000 * fleet.random())
      fleet.node(id, 'auto', priority)
    }
    await fleet.pass(3000 + 1000 * fleet.random())
    fleet.kill(master)
    await fleet.until(() => fleet.master !== null, 8000)
    return fleet.master?.id
  })
}

test('without sentinels, the node with the highest priority replaces a dead master', async () => {
  const successors = []
  for (const seed of SEEDS) successors.push(await successorWith(seed))
  expect(successors).toEqual(SEEDS.map(() => 'best'))
})
