import * as fc from 'fast-check'
import { beforeAll, test } from 'vitest'
import { closing } from '../../support/closing.ts'
import { waitForSlowRedis } from '../../support/redis-time.ts'
import { bundleScreens, type Evaluate } from './browser.ts'
import { Model, sequences } from './model.ts'
import { KINDS } from './places.ts'

/** For each kind of document. `EDIT_SEED` chooses other sequences. */
const SEQUENCES = Number(process.env['EDIT_SEQUENCES'] ?? 15)
const SEED = process.env['EDIT_SEED']

waitForSlowRedis()

let evaluate: Evaluate
beforeAll(async () => {
  evaluate = await bundleScreens()
})

test.for(Object.entries(KINDS))(
  'no edit of %s is lost, "saved" is true, and the browser stores no secret',
  { timeout: 180_000 + SEQUENCES * 3000 },
  async ([, kind]) => {
    const place = closing(await kind.open())
    await fc.assert(
      fc.asyncProperty(sequences(kind), (steps) => new Model(evaluate, kind, place).run(steps)),
      { numRuns: SEQUENCES, ...(SEED !== undefined && { seed: Number(SEED) }) },
    )
  },
)
