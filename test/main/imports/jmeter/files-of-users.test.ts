import { describe, expect, it } from 'vitest'
import { openData } from '../../../../src/main/data/open-data.ts'
import { prepareSteps } from '../../../../src/main/engine/iteration/create-iteration-lane.ts'
import { Flight } from '../../../../src/main/engine/iteration/state/flight.ts'
import { Iteration } from '../../../../src/main/engine/iteration/state/iteration.ts'
import { VirtualUser } from '../../../../src/main/engine/iteration/state/virtual-user.ts'
import { cursorsOf } from '../../../../src/main/engine/request/variables.ts'
import { iterationSpec } from '../../../../src/shared/task/steps/steps.ts'
import { serve } from '../../../support/answering-server.ts'
import { runCode } from '../../../support/code-run.ts'
import { skippedOf } from '../imported.ts'
import { group, importPlan, plan, readerOf } from './plan-text.ts'
import { CODE } from './reference-plans.ts'
import { csv, get, loop } from './thread-elements.ts'

const FILES = { 'seats-1.csv': 'seat\na1\na2\n', 'seats-2.csv': 'seat\nb1\nb2\nb3', 'seats-3.csv': 'seat\nc1\n' }
const seats = (settings = {}): string =>
  csv('${__P(prefix,seats)}-${__threadNum}.csv', 'seat', { ignoreFirstLine: true, ...settings })
const book = get('/${__threadNum}/${seat}')

const seatsIn = (paths: string[]): string[] =>
  [1, 2, 3].map((user) => paths.flatMap((path) => (path.startsWith(`/${user}/`) ? [path.slice(3)] : [])).join(' '))
const OWN_SEATS = ['a1 a2 a1 a2', 'b1 b2 b3 b1', 'c1 c1 c1 c1']

it('keeps all rows of the files of users, also if the plan reads only the first', async () => {
  const { spec } = await importPlan(plan({}, group({ users: 3, loops: 1 }, seats(), book)), {}, readerOf(FILES))
  expect(JSON.stringify(spec.data)).toContain('b3')
})

describe.each([
  ['in each iteration', 4, [seats(), book]],
  ['in each round of a loop', 2, [get('/'), loop(2, seats(), book)]],
])(
  'with the number of the thread in the name of a file, each user takes the next row of its own %s',
  (_, loops, inside) => {
    const users = group({ users: 3, loops }, ...inside)

    it('without code', async () => {
      const result = await importPlan(plan({}, users), {}, readerOf(FILES))
      const data = cursorsOf(await openData(result.spec), 1)
      const { compiled, requests, flights } = prepareSteps(iterationSpec(result.spec), { seed: 1, data })
      const all = [1, 2, 3].map((number) => new VirtualUser(number, compiled))
      const [iteration, paths] = [new Iteration(0), [] as string[]]
      for (let n = 1; n <= 3 * loops; n++) {
        iteration.begin(all[(n - 1) % 3]!, n, 0)
        ;(flights[0] ??= new Flight(0, true)).join(iteration)
        for (
          iteration.step = compiled.first(iteration);
          iteration.step >= 0;
          iteration.step = compiled.next(iteration)
        ) {
          flights[0].moveTo(iteration)
          paths.push(requests.requestFor(0).path)
        }
      }
      expect(seatsIn(paths)).toEqual(OWN_SEATS)
      expect(skippedOf(result)).toEqual({})
    })

    it('with code', async () => {
      const site = await serve()
      const result = await importPlan(plan({}, users, CODE), { server: site.url }, readerOf(FILES))
      const { load: _load, request: _request, ...task } = result.spec
      await runCode(task, { users: 3, iterations: loops })
      expect(seatsIn(site.seen.map(({ path }) => path))).toEqual(OWN_SEATS)
      expect(skippedOf(result)).toEqual({})
    })
  },
)

it('names the file itself for a single user', async () => {
  const { spec } = await importPlan(plan({}, group({ loops: 2 }, seats(), book)), {}, readerOf(FILES))
  expect(Object.values(spec.data!).map((one) => one.csv)).toContain('seats-1.csv')
})

it.each([
  ['a user has no file', 4, {}, 'first-file'],
  ['a file ends too early', 3, { recycle: false, stopThread: true }, 'end-of-file'],
])('warns if %s', async (_, users, settings, reason) => {
  const result = await importPlan(plan({}, group({ users, loops: 2 }, seats(settings), book)), {}, readerOf(FILES))
  expect(Object.values(skippedOf(result))).toEqual([reason])
})
