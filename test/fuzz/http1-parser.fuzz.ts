/**
 * Fuzzes the HTTP/1.1 parser for N seconds:
 *
 *   node test/fuzz/http1-parser.fuzz.ts [seconds = 60] [seed]
 *
 * Every input is parsed as a whole, in random pieces, byte by byte, and twice in a row, with the same result each time.
 * Otherwise, or after an exception, the program prints the input and exits with 1.
 */
import { isDeepStrictEqual } from 'node:util'
import * as fc from 'fast-check'
import { cutAt, parse } from '../support/parse-run.ts'
import type { ParseRun } from '../support/parse-run.ts'
import { cuts, responseLike } from '../support/response-like.ts'

const BATCH = 500
const [seconds = '60', given] = process.argv.slice(2)
const started = performance.now()
const until = started + Number(seconds) * 1000
let seed = given === undefined ? Date.now() % 2 ** 31 : Number(given)
let inputs = 0
let bytesRead = 0
let responses = 0

console.log(`seed ${seed}`)
while (performance.now() < until) {
  for (const [bytes, offsets] of await fc.sample(fc.tuple(responseLike, cuts), { numRuns: BATCH, seed: seed++ }))
    examine(bytes, offsets)
}
const elapsed = (performance.now() - started) / 1000
console.log(
  `${inputs} inputs, ${bytesRead} bytes, ${responses} of them complete responses, in ${elapsed.toFixed(0)} s: nothing found (peak ${Math.round(process.resourceUsage().maxRSS / 1024)} MB)`,
)

function examine(bytes: Buffer, offsets: number[]): void {
  inputs++
  bytesRead += bytes.length
  try {
    const whole = parse([bytes], { collect: true })
    responses += whole.responses.length
    for (const pieces of [cutAt(bytes, offsets), cutAt(bytes, Array.from(bytes.keys()))]) {
      const run = parse(pieces, { collect: true })
      if (!isDeepStrictEqual(outcome(run), outcome(whole)))
        throw new Error(`cut at ${offsets.join()}: ${JSON.stringify(run)} instead of ${JSON.stringify(whole)}`)
    }
    const [one, two] = parse([bytes, bytes], { collect: true }).responses
    if (two !== undefined && !isDeepStrictEqual(one, two))
      throw new Error(`the second time it was ${JSON.stringify(two)} instead of ${JSON.stringify(one)}`)
  } catch (error) {
    console.error(`seed ${seed - 1}, input ${JSON.stringify(bytes.toString('latin1'))}`)
    console.error(error)
    process.exit(1)
  }
}

/** Compares only the first response: the parser drops the rest of a piece, so later ones depend on the cuts. */
function outcome({ responses: [response], error, clean }: ParseRun): unknown {
  return response === undefined ? [error !== null, clean] : [response.status, response.head, response.body]
}
