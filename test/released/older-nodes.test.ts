import { expect, test } from 'vitest'
import { unsupportedByWorker, unsupportedLoad, unsupportedStart } from '../../src/shared/task/running/unsupported.ts'
import { combinedStart, type Piece } from '../support/combined-tasks.ts'
import { samplesOf } from './samples.ts'

/** What the release has answered for the tasks that `combinedStart` builds from these pieces. */
interface Recorded {
  pieces: Piece[]
  features: (string | null)[]
  /** By seed: indexes of `features`, for a worker and a master of protocol 1.0, then of 1.1, and so on. */
  answers: number[][]
}

const { pieces, features, answers } = samplesOf('51327f2').sampleJson<Recorded>('older-nodes.json')

test.each([0, 1, 2, 3])('nodes of protocol 1.%i lack the same features as release 51327f2 has named', (minor) => {
  expect(answers).toHaveLength(2000)
  for (const [seed, answer] of answers.entries()) {
    const start = combinedStart(pieces, seed)
    const ofWorker = unsupportedByWorker(start.spec, minor) ?? unsupportedLoad(start.plan, minor)
    const recorded = answer.slice(2 * minor, 2 * minor + 2).map((index) => features[index])
    expect([ofWorker, unsupportedStart(start, minor)], `seed ${seed}`).toEqual(recorded)
  }
})
