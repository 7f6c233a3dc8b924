// Generated plans in JMeter and in Stampede. The variable PLANS chooses other seeds: "17,40" or "201-1000".
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { importWarnings } from '../../../src/main/task-files/sources/left-out.ts'
import { importPlan, readerOf } from '../../main/imports/jmeter/plan-text.ts'
import { writeFiles, type Cases } from '../programs.ts'
import { record } from '../recording-server.ts'
import { generatePlan } from './generator.ts'
import { planFor, warmJMeter } from './real-plans.ts'
import { answersPerUser, differentLine, differentPause, visitsOf, type Visits } from './visits.ts'
import { runInProcess, type Failures } from './run-in-process.ts'

const SIDE_BY_SIDE = 6
/** These plans go through the library, the others straight to the engine. */
const WHOLE_RUN_EVERY = 10
const MAX_REPEATS = 6
/** At most this share of the plans may differ after a warning. */
const MAX_LISTED = 0.1

interface Outcome {
  requests: number
  difference: string | null
  /** Why the run warns that its result differs. */
  listed: string[]
}

async function runWhole(file: string): Promise<Failures> {
  const { run } = await import('../../../out/main/kit.js')
  const summary = await run(file, { allowSaturated: true })
  const steps = (summary.scenarios ?? [summary]).flatMap((one) => one.steps).filter(({ transaction }) => !transaction)
  return { requests: steps.reduce((sum, { failed }) => sum + failed, 0), iterations: summary.ledger.failed }
}

/** @param plant changes the imported task, as JSON. */
async function compare(seed: number, folder: string, plant = (task: string): string => task): Promise<Outcome> {
  const { elements, files } = generatePlan(seed)
  const jmeter = await warmJMeter(folder)
  let listed: string[] = []
  const inJMeter = async (base: string): Promise<number> => {
    writeFiles(folder, { 'plan.jmx': planFor(base, elements) })
    return (await jmeter.run(join(folder, 'plan.jmx'))).filter((one) => one.isFailed && !one.isTransaction).length
  }
  const inStampede = async (base: string): Promise<number> => {
    const { spec, skipped } = await importPlan(planFor(base, elements), {}, readerOf(files))
    listed = skipped
      .filter((one) => importWarnings([one])[0]?.changesResult)
      .map(({ sentence }) => sentence.key.split('.').at(-1))
    const task = plant(JSON.stringify(spec))
    writeFiles(folder, { 'task.json': task })
    const failed = await (seed % WHOLE_RUN_EVERY === 0 ? runWhole(join(folder, 'task.json')) : runInProcess(JSON.parse(task), files))
    assert.equal(failed.iterations > 0, failed.requests > 0, 'Iterations fail if, and only if, requests do.')
    return failed.requests
  }
  const visits = async (send: typeof inJMeter): Promise<Visits> => {
    const { requests, result } = await record(send, answersPerUser())
    return visitsOf(requests, result)
  }
  writeFiles(folder, files)
  const [ours, theirs] = await Promise.all([visits(inStampede), visits(inJMeter)])
  assert(theirs.pauses.length > 0, 'JMeter has sent nothing.')
  writeFiles(folder, { 'stampede.txt': ours.lines.join('\n'), 'jmeter.txt': theirs.lines.join('\n') })
  const difference = differentLine(ours, theirs)
  // A busy machine only lengthens pauses, so the shortest of several runs is the one that the tool has intended.
  for (let repeats = 0; difference === null && repeats < MAX_REPEATS; repeats++) {
    const { slower } = differentPause(ours, theirs) ?? {}
    if (slower === undefined) break
    const { pauses } = await visits(slower === ours ? inStampede : inJMeter)
    slower.pauses = slower.pauses.map((ms, i) => Math.min(ms, pauses[i] ?? ms))
  }
  return {
    requests: theirs.pauses.length,
    listed,
    difference: difference ?? differentPause(ours, theirs)?.text ?? null,
  }
}

function chosenSeeds(): number[] {
  return (process.env.PLANS ?? '1-200').split(',').flatMap((range) => {
    const [first, last = first] = range.split('-').map(Number)
    return Array.from({ length: last - first + 1 }, (_, i) => first + i)
  })
}

async function compareAll(folder: string): Promise<string> {
  const waiting = chosenSeeds()
  const outcomes: (Outcome & { seed: number })[] = []
  const work = async (): Promise<void> => {
    for (let seed = waiting.shift(); seed !== undefined; seed = waiting.shift()) {
      const failed = ({ message }: Error): Outcome => ({ requests: 0, listed: [], difference: message })
      outcomes.push({ seed, ...(await compare(seed, join(folder, String(seed))).catch(failed)) })
    }
  }
  await Promise.all(Array.from({ length: SIDE_BY_SIDE }, work))
  const different = outcomes.filter(({ difference }) => difference !== null)
  // The only thing in these plans that a task cannot do, and all that it may change.
  const isListed = ({ listed, difference }: Outcome): boolean =>
    listed.includes('skips-values') && difference.includes('is "shared values')
  const wrong = different.filter((one) => !isListed(one))
  assert(
    wrong.length === 0,
    wrong
      .map(({ seed, difference, listed }) => `\n  plan ${seed}: ${difference} ${[...new Set(listed)].join(' ')}`)
      .join(''),
  )
  assert(
    different.length <= Math.ceil(MAX_LISTED * outcomes.length),
    `${different.length} plans differ after a warning.`,
  )
  const requests = outcomes.reduce((sum, one) => sum + one.requests, 0)
  return `${outcomes.length - different.length} plans are the same, ${different.length} skip shared values and say so; ${requests} requests`
}

/** Passes if one of the first plans is the same without the fault, and differs with it. */
async function finds(folder: string, plant: (task: string) => string, sign: RegExp): Promise<string> {
  for (let seed = 1; seed <= 20; seed++) {
    const { difference } = await compare(seed, folder, plant)
    if (sign.test(difference ?? '') && (await compare(seed, folder)).difference === null)
      return `plan ${seed}: ${difference}`
  }
  throw new Error('The comparison has not found the fault.')
}

export const cases: Cases = {
  plans: compareAll,
  'a planted fault: one pause is lost': (folder) =>
    finds(folder, (task) => task.replace(/"thinkTime":"[^"]*"/, '"thinkTime":"0s"'), /^the pause/),
  'a planted fault: users share their own rows': (folder) =>
    finds(folder, (task) => task.replaceAll('"rowOf"', '"shared":true,"rowOf"'), /^line/),
}
