import { expect, it } from 'vitest'
import { runFlow } from '../../../support/flow-run.ts'
import { manualExample } from '../../../support/manual-example.ts'
import { startSite } from '../../../support/site.ts'

/** Each token is accepted `uses` times. Only the first `logins` logins succeed. */
async function shop({ uses = 2, logins = Infinity, refusal = { status: 401 } as object } = {}) {
  const log: string[] = []
  const left: number[] = []
  const site = await startSite(({ path, headers }) => {
    const isAccepted =
      path === '/login' ? left.push(uses) <= logins : left[Number(headers['authorization']?.slice(7))]!-- > 0
    log.push(path.slice(1) + (isAccepted ? '' : '!'))
    return isAccepted ? { json: { token: left.length - 1 } } : refusal
  })
  const example = manualExample('steps.md', 'relogin:', site)
  const [login, orders] = example['steps'] as object[]
  const run = async (requests: number, more: object = {}) => {
    const { aggregate } = await runFlow({ ...example, load: { connections: 1, requests }, ...more })
    return { log: log.join(' '), ...aggregate.sent(), failed: aggregate.ledger().failed, errors: aggregate.errors() }
  }
  return { run, login, orders }
}

it('logs in again when the token has expired, and repeats the refused step', async () => {
  expect(await (await shop()).run(4)).toMatchObject({
    log: 'login orders orders orders! login orders orders',
    requests: 7,
    relogins: 1,
    failed: 0,
    errors: [],
  })
})

it('fails a step that is sent to the login page even after a new login', async () => {
  const { run } = await shop({ uses: 0, refusal: { to: '/form' } })
  expect(await run(1, { relogin: { status: [401, 302] }, transport: { follow: true } })).toMatchObject({
    log: 'login orders! login orders!',
    failed: 1,
    errors: [{ message: 'orders: status 302 even after a new login' }],
  })
})

it('fails each iteration whose login is refused', async () => {
  const { run } = await shop({ uses: 1, logins: 1 })
  expect(await run(3)).toMatchObject({ log: 'login orders orders! login! login!', failed: 2, relogins: 1 })
})

it('logs in once for parallel requests, and repeats only the refused ones', async () => {
  const { run } = await shop({ uses: 3 })
  expect(await run(1, { flow: [{ parallel: Array(5).fill('orders') }, 'orders'] })).toMatchObject({
    log: 'login orders orders orders orders! orders! login orders orders orders',
    failed: 0,
  })
})

it('logs in again before a step when the login is too old', async () => {
  const { run, login, orders } = await shop()
  const task = {
    relogin: { after: '1ms' },
    steps: [{ ...login, thinkTime: '5ms' }, orders],
    flow: [{ repeat: 2, do: ['orders'] }],
  }
  expect(await run(1, task)).toMatchObject({ log: 'login login orders login orders', relogins: 2, failed: 0 })
})

it('does not log in after a status that the step expects', async () => {
  const { run, login, orders } = await shop({ uses: 0 })
  expect(await run(1, { steps: [login, { ...orders, checks: ['status == 401'] }] })).toMatchObject({
    log: 'login orders!',
    failed: 0,
  })
})
