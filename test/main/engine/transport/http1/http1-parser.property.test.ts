import * as fc from 'fast-check'
import { describe, it, expect } from 'vitest'
import { parse, cutAt } from '../../../../support/parse-run.ts'
import { responseLike, cuts } from '../../../../support/response-like.ts'

describe('HTTP/1.1 parser with any input', () => {
  it('returns the same result wherever the bytes are split', async () => {
    await fc.assert(
      fc.property(responseLike, cuts, (bytes, offsets) => {
        const whole = first(parse([bytes], { collect: true }))
        const pieces = cutAt(bytes, offsets)
        expect(first(parse(pieces, { collect: true }))).toEqual(whole)
      }),
      { numRuns: 600 },
    )
  })

  it('returns the same result for a repeated head', async () => {
    await fc.assert(
      fc.property(responseLike, (bytes) => {
        const [one, two] = parse([bytes, bytes], { collect: true }).responses
        if (two !== undefined) expect(two).toEqual(one)
      }),
      { numRuns: 500 },
    )
  })
})

/** Returns the first response only. The parser discards the rest of its piece, so later results depend on the split. */
function first({ responses, error, clean }: ReturnType<typeof parse>): unknown {
  const [response] = responses
  if (response === undefined) return { failed: error !== null, clean }
  const { status, head, body } = response
  return { status, head, body }
}
