// Timers, data sets and variables give each user the same requests and pauses as in JMeter.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { group, headers } from '../../main/imports/jmeter/plan-text.ts'
import {
  action,
  counter,
  csv,
  extractor,
  fragment,
  get,
  loop,
  module,
  once,
  random,
  timer,
} from '../../main/imports/jmeter/thread-elements.ts'
import { FILES, THREAD_PLANS } from '../../main/imports/jmeter/thread-plans.ts'
import { runIn, STAMPEDE, writeFiles, type Cases } from '../programs.ts'
import { record, type Answer, type Recorded } from '../recording-server.ts'
import { assertSameLoad } from '../same-load.ts'
import { planFor, warmJMeter } from './real-plans.ts'
import { CODE_PLANS, STAGE_PLANS } from '../../main/imports/jmeter/code-plans.ts'

const think = action(0, timer(1000, 100))

const VISITS: Record<string, string> = {
  'ramp and loops': group({ users: 10, ramp: 5, loops: 3 }, once(get('/login')), get('/work')),
  'think time':
    fragment('Think', think) + group({ users: 2, loops: 2 }, get('/one'), think, get('/two'), module('Think')),
  'same name':
    group({ loops: 3 }, random('n', 600, 800), get('/large?n=${n}')) +
    group({ loops: 3 }, random('n', 10, 30), get('/small?n=${n}')),
  'function name': group({}, get('/create?n=${__Random(1000,9999,n)}'), get('/update?n=${__Random(1,9,n)}')),
  'csv in loop': group({}, get('/login'), loop(4, csv('codes.txt', 'code'), get('/redeem?code=${code}'))),
  'a timer before the first request': group({}, get('/now')) + group({}, timer(1000), get('/later')),
}

async function sentByBoth(
  folder: string,
  groups: string,
  answer?: (request: Recorded) => Answer,
): Promise<[ours: Recorded[], theirs: Recorded[]]> {
  const write = (base: string): string => {
    writeFiles(folder, { ...FILES, 'plan.jmx': planFor(base, groups) })
    return join(folder, 'plan.jmx')
  }
  const jmeter = await warmJMeter(folder)
  const theirs = await record((base) => jmeter.run(write(base)), answer)
  const ours = await record((base) => runIn(folder, [...STAMPEDE, write(base)]), answer)
  assert.equal(ours.result.code, 0, ours.result.output)
  return [ours.requests, theirs.requests]
}

export const cases: Cases = {}

// The ranges of the random numbers differ in their number of digits.
for (const [name, groups] of Object.entries(VISITS))
  cases[name] = async (folder) =>
    assertSameLoad(...(await sentByBoth(folder, groups)), { describe: ({ url }) => url.replace(/\d/g, '0') })

for (const [name, [groups, sent]] of Object.entries(THREAD_PLANS)) {
  cases[name] = async (folder) => {
    const both = (await sentByBoth(folder, groups)).map((requests) =>
      requests
        .map(({ url }) => url.slice(1))
        .sort()
        .join(' '),
    )
    assert.deepEqual(both, [sent, sent])
    return sent
  }
}

for (const [name, [groups, sent]] of Object.entries({ ...CODE_PLANS, ...STAGE_PLANS }))
  cases[`code: ${name}`] = async (folder) => {
    const both = await sentByBoth(folder, groups, ({ url }) => ({ body: url }))
    assert.deepEqual(
      both.map((requests) => requests.map(({ url }) => url.slice(1)).join(' ')),
      [sent, sent],
    )
    return sent
  }

const find = get('/find/${n}', extractor('x', 'find/([24])'))
const EXTRACTED: Record<string, string> = {
  'a missed value in a URL': group({ loops: 5 }, counter('n'), find, get('/use/${x}')),
  'a header before its token': group({ loops: 5 }, counter('n'), headers({ Token: '${x}' }), find, get('/use')),
  'a header before its login': group(
    { loops: 2 },
    headers({ Token: '${x}' }),
    once(get('/in', extractor('x', '(in)'))),
    get('/use'),
  ),
}

for (const [name, groups] of Object.entries(EXTRACTED))
  cases[`extracted: ${name}`] = async (folder) => {
    const both = await sentByBoth(folder, groups, ({ url }) => ({ body: url }))
    const [ours, theirs] = both.map((all) => all.map((one) => `${one.url} ${one.headers['token'] ?? '-'}`).join(', '))
    assert.equal(ours, theirs)
    return ours
  }
