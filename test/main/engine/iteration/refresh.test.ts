import { expect, test } from 'vitest'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { refusedRefreshes } from '../../../../src/shared/results/verdict/user-warnings.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { runCode } from '../../../support/code-run.ts'
import { runFlow } from '../../../support/flow-run.ts'
import { manualExample } from '../../../support/manual-example.ts'
import { startSite } from '../../../support/site.ts'

/**
 * An access token is accepted `uses` times, and only the newest refresh token.
 * @param answers the statuses of the first refreshes.
 */
async function shop({ uses = 1, answers = [] as number[] } = {}) {
  const log: string[] = []
  let [issued, left] = [0, 0]
  const url = await startSite(({ path, form, headers, cookies }) => {
    const name = form.get('grant_type')?.replace('_token', '') ?? path.slice(1)
    const { authorization } = headers
    const isNewest = form.get('refresh_token') === `r${issued}` && cookies['s'] === '1' && authorization === undefined
    const ofRefresh = (): number => answers.shift() ?? (isNewest ? 200 : 400)
    const ofOrders = (): number => (authorization === `Bearer a${issued}` && left-- > 0 ? 200 : 401)
    const status = name === 'password' ? 200 : name === 'refresh' ? ofRefresh() : ofOrders()
    log.push(status === 200 ? name : `${name}!`)
    if (status !== 200 || name === 'orders') return { status }
    left = uses
    return { json: { access_token: `a${++issued}`, refresh_token: `r${issued}` }, headers: { 'set-cookie': 's=1' } }
  })
  const task = { ...manualExample('steps.md', 'once: refresh', url), load: { users: 1, iterations: 9 } }
  const run = async (iterations: number, more: object = {}) => ({
    passed: (await runCode({ ...task, ...more }, { iterations })).iterations,
    log: log.join(' '),
  })
  return { task, run, log, steps: task['steps'] as object[] }
}

test('refreshes with the newest token, and logs in again without an error if that is refused', async () => {
  const { task, log } = await shop({ answers: [400] })
  const { aggregate } = await runFlow({ ...task, load: { users: 1, iterations: 4 } })
  expect(log.join(' ')).toBe(
    'password orders orders! refresh! password orders orders! refresh orders orders! refresh orders',
  )
  const requests = aggregate.sent()
  expect(requests).toMatchObject({ relogins: 1, refreshes: 2, refusedRefreshes: 1 })
  expect(aggregate.errors()).toEqual([])
  const warning = (counts: object) => refusedRefreshes({ spec: task, results: { requests: counts } })
  expect([warning(requests)?.key, warning({ ...requests, refreshes: 3 })]).toEqual(['refresh.oftenRefused', null])
})

test('fails a step that is refused after a refresh, and logs in at the next iteration', async () => {
  expect(await (await shop({ uses: 0 })).run(2)).toEqual({
    passed: [false, false],
    log: 'password orders! refresh orders! password orders! refresh orders!',
  })
})

test('a refresh that fails is an error', async () => {
  expect(await (await shop({ answers: [503] })).run(3)).toEqual({
    passed: [true, false, true],
    log: 'password orders orders! refresh! password orders',
  })
})

test('refreshes before a step when the login is too old', async () => {
  const { run, steps } = await shop()
  const [login, ...others] = steps
  const more = { relogin: { after: '1ms' }, steps: [{ ...login, thinkTime: '5ms' }, ...others] }
  expect(await run(1, more)).toEqual({ passed: [true], log: 'password refresh orders' })
})

test('Try once refreshes after the login, and fails if that is refused', async () => {
  const { task, log } = await shop({ answers: [200, 400] })
  const spec = requireTaskSpec(task)
  expect([(await tryOnce(spec)).ok, (await tryOnce(spec)).ok]).toEqual([true, false])
  expect(log.join(' ')).toBe('password refresh orders password refresh!')
})
