// A transaction has the same pauses in its time as in JMeter.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { element, group, http } from '../../main/imports/jmeter/plan-text.ts'
import { writeFiles, type Cases } from '../programs.ts'
import { record } from '../recording-server.ts'
import { planFor, warmJMeter } from './real-plans.ts'

/** Each pause is another multiple of this, and the requests take much less. */
const UNIT_MS = 500
const SETTINGS = {
  default: {},
  with: { 'TransactionController.includeTimers': true },
  without: { 'TransactionController.includeTimers': false },
  parent: { 'TransactionController.includeTimers': true, 'TransactionController.parent': true },
}

const timed = (name: string, units: number): string =>
  http(name, 'GET /a', {}, element('ConstantTimer', 'Timer', { 'ConstantTimer.delay': String(units * UNIT_MS) }))
const wait = (units: number): string =>
  element('TestAction', 'Wait', { 'ActionProcessor.action': 1, 'ActionProcessor.duration': String(units * UNIT_MS) })
const groups = Object.entries(SETTINGS).map(([name, settings]) =>
  group(
    { name: `users ${name}` },
    element('TransactionController', name, settings, timed('first', 1), timed('second', 2), wait(4)),
    timed('after', 1),
  ),
)

export const cases: Cases = {
  'timers before, between and after the samplers of a transaction': async (folder) => {
    const write = (base: string): string => {
      writeFiles(folder, { 'plan.jmx': planFor(base, groups.join('')) })
      return join(folder, 'plan.jmx')
    }
    const [jmeter, { run }] = await Promise.all([warmJMeter(folder), import('../../../out/main/kit.js')])
    const theirs = await record((base) => jmeter.run(write(base)))
    const ours = await record((base) => run(write(base), { allowSaturated: true }))
    const steps = ours.result.scenarios.flatMap((scenario) => scenario.steps)
    const inUnits = (msOf: (name: string) => number): string =>
      Object.keys(SETTINGS)
        .map((name) => `${name} ${Math.floor(msOf(name) / UNIT_MS)}`)
        .join(', ')
    const expected = inUnits((name) => theirs.result.find(({ label }) => label === name)!.ms)
    assert.equal(
      inUnits((name) => steps.find((step) => step.name === name).responseTime.max),
      expected,
    )
    return expected
  },
}
