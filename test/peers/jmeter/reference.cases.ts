// JMeter sends what the tests of the import expect, and so does a whole run.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { answerTo, lineOf, REFERENCE_PLANS, type Reference } from '../../main/imports/jmeter/reference-plans.ts'
import { runIn, STAMPEDE, writeFiles, type Case, type Cases } from '../programs.ts'
import { record } from '../recording-server.ts'
import { planFor, warmJMeter } from './real-plans.ts'

function sameAsExpected({ groups, sent, failed = 0 }: Reference): Case {
  return async (folder) => {
    const jmeter = await warmJMeter(folder)
    const visit = <Result>(send: (file: string) => Promise<Result>) =>
      record(
        (base) => {
          writeFiles(folder, { 'plan.jmx': planFor(base, groups) })
          return send(join(folder, 'plan.jmx'))
        },
        ({ url }) => answerTo(url),
      )
    const theirs = await visit((file) => jmeter.run(file))
    assert.deepEqual(
      { jmeter: theirs.requests.map(lineOf), failed: theirs.result.filter(({ isFailed }) => isFailed).length },
      { jmeter: sent, failed },
    )
    const ours = await visit((file) => runIn(folder, [...STAMPEDE, file, '--threshold', 'failures < 1']))
    assert.deepEqual(ours.requests.map(lineOf), sent)
    assert.equal(ours.result.code, failed > 0 ? 99 : 0, ours.result.output)
    return `${sent.length} requests`
  }
}

export const cases: Cases = Object.fromEntries(
  Object.entries(REFERENCE_PLANS).map(([name, reference]) => [name, sameAsExpected(reference)]),
)
