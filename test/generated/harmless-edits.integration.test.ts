import { hash } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { responseOf, startRawServer, type RawServer } from '../support/raw-server.ts'
import { generateCodedTask, writtenTask, type CodedTask } from './coded-tasks.ts'
import { runGenerated, sharingEngine } from './execute.ts'

/** `HARMLESS_TASKS=100` tries more. */
const SEEDS = Array.from({ length: Number(process.env.HARMLESS_TASKS ?? 3) }, (_, i) => i + 1)

/** What any search in the text of a script could take for a use. */
const WORDS = "'id' 'title' 'name' typeof tokn {{title}} pm.response.code pm.iterationData.get(x) stampede/jmeter"
const READ_VARIABLES = `for (const scope of [pm.variables, pm.environment, pm.iterationData]) scope.toObject()
  void [pm.variables.has('id'), pm.variables.get('cart'), pm.cookies.toObject(), pm.info.iteration]`
const READ_REQUEST = `void [pm.request.method, pm.request.url.toString(), pm.request.url.query.toObject()]
  void [pm.request.headers.toObject(), pm.request.body?.raw, pm.request.body?.urlencoded?.all(), pm.request.toJSON()]`
const READ_RESPONSE = 'void [pm.response.code, pm.response.status, pm.response.headers.toObject(), pm.response.json()]'
const ADDED = 'x-added: 1\r\n'

const adding = (before: string[], after: string[]) => (task: CodedTask) => ({
  ...task,
  steps: task.steps.map((step) => ({ ...step, before: [...before, ...step.before], after: [...after, ...step.after] })),
})

const EDITS: Record<string, (task: CodedTask) => CodedTask> = {
  'a comment': adding([`// ${WORDS}`], [`/* ${WORDS} */`]),
  'an unused string': adding([`const unused = "${WORDS}"`], ["const unused = ['id', 'title', 'name']"]),
  'logging the status': adding([], ['console.debug(pm.response.code, pm.response.status)']),
  'code that only reads': adding([READ_VARIABLES, READ_REQUEST], [READ_VARIABLES, READ_REQUEST, READ_RESPONSE]),
  'another header': adding(["pm.request.headers.add({ key: 'x-added', value: '1' })"], []),
  'giving a value of vars its own value': adding(["pm.variables.set('shop', pm.variables.get('shop'))"], []),
  'a value for a column at the end of the iteration': (task) => {
    const last = task.steps.at(-1)!
    return {
      ...task,
      steps: task.steps.with(-1, { ...last, after: ["pm.variables.set('title', 'old')", ...last.after] }),
    }
  },
  'shared functions': (task) => {
    const shared = [...task.shared]
    const moved = (line: string) => `f${shared.push(`function f${shared.length + 1}() { ${line} }`)}()`
    const steps = task.steps.map((step) => ({ ...step, before: step.before.map(moved), after: step.after.map(moved) }))
    return { ...task, shared, steps }
  },
}

/** It depends only on the address, so the order of users does not matter. */
function answerTo(path: string): Buffer {
  const [status, id] = hash('md5', path, 'buffer')
  return responseOf(`{"id":${1000 + id}}`, [], ['200 OK', '200 OK', '404 No', '500 Broken'][status % 4])
}

describe.for(SEEDS)('generated task %i', (seed) => {
  let server: RawServer
  let task: CodedTask
  let expected: Awaited<ReturnType<typeof outcomeOf>>
  beforeAll(async () => {
    server = await startRawServer(answerTo)
    task = generateCodedTask(seed, server.url)
    expected = await outcomeOf(task)
  })
  afterAll(() => server.close())
  const outcomeOf = async (task: CodedTask) => {
    server.requests.length = 0
    const [{ aggregate }] = await runGenerated(sharingEngine(), writtenTask(task) as never, seed, 1)
    const { completed, failed } = aggregate.ledger()
    const steps = aggregate.figures.steps().map(({ name, requests, failed }) => ({ name, requests, failed }))
    return { sent: server.requests.map((wire) => wire.replace(ADDED, '')).sort(), completed, failed, steps }
  }

  test.for(Object.keys(EDITS))('sends the same bytes and gets the same verdict with %s', async (name) => {
    expect(expected.sent.length).toBeGreaterThanOrEqual(6)
    expect(await outcomeOf(EDITS[name](task))).toEqual(expected)
  })
})
