import { expect, test } from 'vitest'
import { LiveTally } from '../../../../src/main/engine/measure/tally.ts'

test('the tally of a scenario with few requests takes less memory than one dense histogram', () => {
  const before = process.memoryUsage().arrayBuffers
  const tallies = Array.from({ length: 100 }, () => new LiveTally(3, { steps: [1, 1, 1] }))
  for (const { response, steps } of tallies) for (const times of [response, steps[0]!.response]) times.record(900, 200)

  expect((process.memoryUsage().arrayBuffers - before) / tallies.length).toBeLessThan(80_000)
})
