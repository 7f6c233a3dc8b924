// Generated plans in JMeter and in Stampede. The variable PLANS chooses other seeds: "17,40" or "201-1000".
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { importWarnings } from '../../../src/main/task-files/sources/left-out.ts'
import { importPlan, readerOf } from '../../main/imports/jmeter/plan-text.ts'
import { writeFiles, type Cases } from '../programs.ts'
import { record } from '../recording-server.ts'
import { generatePlan } from './generator.ts'
import { planFor, warmJMeter } from './real-plans.ts'
import { answersPerUser, differencesOf, visitsOf, type Report, type Visits } from './visits.ts'
import { runInProcess } from './run-in-process.ts'
import { hasStepCode } from '../../../src/shared/task/code.ts'
import { pre } from '../../main/imports/jmeter/code-plans.ts'

const SIDE_BY_SIDE = 4
/** These plans also get a whole run, through the library. */
const WHOLE_RUN_EVERY = 10
/** At most this share of the plans may differ after a warning. */
const MAX_LISTED = 0.1
const OF_SHARED = 'instead of "shared values'

interface Outcome {
  requests: number
  difference: string | null
  /** Why the run warns that its result differs. */
  listed: string[]
}

async function runWhole(file: string): Promise<Report> {
  const { run } = await import('../../../out/main/kit.js')
  const summary = await run(file, { allowSaturated: true })
  const steps = (summary.scenarios ?? [summary]).flatMap((one) => one.steps).filter(({ transaction }) => !transaction)
  return {
    pauses: [],
    failed: steps.reduce((sum, { failed }) => sum + failed, 0),
    failedIterations: summary.ledger.failed,
  }
}

/** @param plant changes the imported task, as JSON. @param added further elements for the import. */
async function compare(
  seed: number,
  folder: string,
  plant = (task: string): string => task,
  added = '',
): Promise<Outcome> {
  const { elements, files } = generatePlan(seed)
  const jmeter = await warmJMeter(folder)
  let listed: string[] = []
  const inJMeter = async (base: string): Promise<Report> => {
    writeFiles(folder, { 'plan.jmx': planFor(base, elements) })
    const samples = (await jmeter.run(join(folder, 'plan.jmx'))).filter(({ isTransaction }) => !isTransaction)
    const failed = samples.filter(({ isFailed }) => isFailed).length
    const pauses = samples.map(({ thread, pauseMs }) => ({
      user: thread.replace(/^Group (\d+) \d+/, '$1'),
      ms: pauseMs,
    }))
    return { failed, failedIterations: failed, pauses }
  }
  const inStampede = async (base: string, isWhole = false): Promise<Report> => {
    const { spec, skipped } = await importPlan(planFor(base, elements + added), {}, readerOf(files))
    assert(added === '' || hasStepCode(spec), 'The added script has not become code.')
    listed = skipped
      .filter((one) => importWarnings([one])[0]?.changesResult)
      .map(({ sentence }) => sentence.key.split('.').at(-1))
    const task = plant(JSON.stringify(spec))
    writeFiles(folder, { 'task.json': task })
    return isWhole ? runWhole(join(folder, 'task.json')) : runInProcess(JSON.parse(task), files)
  }
  const visits = async (send: typeof inJMeter): Promise<Visits> => {
    const { requests, result } = await record(send, answersPerUser())
    return visitsOf(requests, result)
  }
  writeFiles(folder, files)
  const [theirs, ...ours] = await Promise.all([visits(inJMeter), visits(inStampede)])
  if (seed % WHOLE_RUN_EVERY === 0) ours.push(await visits((base) => inStampede(base, true)))
  const requests = theirs.measured.length
  assert(requests > 0 && requests === theirs.planned.length, 'The samples of JMeter are not its requests.')
  writeFiles(folder, { 'stampede.txt': ours.at(-1).lines.join('\n'), 'jmeter.txt': theirs.lines.join('\n') })
  const differences = ours.flatMap((one) => differencesOf(one, theirs))
  // A difference that the import has announced must not hide another.
  return {
    requests,
    listed,
    difference: differences.find((text) => !text.includes(OF_SHARED)) ?? differences[0] ?? null,
  }
}

function chosenSeeds(): number[] {
  return (process.env.PLANS ?? '1-200').split(',').flatMap((range) => {
    const [first, last = first] = range.split('-').map(Number)
    return Array.from({ length: last - first + 1 }, (_, i) => first + i)
  })
}

async function compareAll(folder: string, added = ''): Promise<string> {
  await warmJMeter(folder)
  const waiting = chosenSeeds()
  const outcomes: (Outcome & { seed: number })[] = []
  const work = async (): Promise<void> => {
    for (let seed = waiting.shift(); seed !== undefined; seed = waiting.shift()) {
      const failed = ({ message }: Error): Outcome => ({ requests: 0, listed: [], difference: message })
      outcomes.push({ seed, ...(await compare(seed, join(folder, String(seed)), undefined, added).catch(failed)) })
    }
  }
  await Promise.all(Array.from({ length: SIDE_BY_SIDE }, work))
  const different = outcomes.filter(({ difference }) => difference !== null)
  // The only thing in these plans that a task cannot do, and all that it may change.
  const isListed = ({ listed, difference }: Outcome): boolean =>
    listed.includes('skips-values') && difference.includes(OF_SHARED)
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
  // With code, extractors, functions and controllers have a second implementation.
  'with code': (folder) => compareAll(folder, pre('if (vars.get("unused") == null) vars.put("unused", "1");')),
  'a planted fault: one pause is lost': (folder) =>
    finds(folder, (task) => task.replace(/"thinkTime":"[^"]*"/, '"thinkTime":"0s"'), /^the pause/),
  'a planted fault: users share their own rows': (folder) =>
    finds(folder, (task) => task.replaceAll('"rowOf"', '"shared":true,"rowOf"'), /^line/),
}
