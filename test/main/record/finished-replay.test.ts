import { createHash, randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, expect, test, vi } from 'vitest'
import { outcomeOfRecording } from '../../../src/main/api/recording-outcome.ts'
import { executeIterations } from '../../../src/main/engine/try/try-once.ts'
import { Visit } from '../../../src/main/record/visit.ts'
import { masked } from '../../../src/shared/task/secrets/mask-spec.ts'
import type { Task } from '../../../src/shared/task/task.ts'
import { startSite } from '../../support/site.ts'
import { TIMEOUT } from '../../support/until.ts'
import { Visitor } from '../../support/visitor.ts'

// Files share their modules, and an earlier one may have loaded them without the spy.
vi.hoisted(() => vi.resetModules())
afterAll(() => void vi.resetModules())
vi.mock('../../../src/main/engine/try/try-once.ts', { spy: true })

type Place = 'form' | 'json' | 'url' | 'header' | 'cookie'

interface Desk {
  /** Where a save sends the value of the page after the login. */
  place?: Place
  /** `load`: new with each load of that page. `session`: new with each login. `second`: made of the time. */
  lasts?: 'load' | 'session' | 'second'
  /** A save is only accepted after a new load of the page. */
  needsLoad?: boolean
  /** Each response has the session in a new cookie. */
  renewsCookie?: boolean
  /** What works only once in a session. */
  onlyOnce?: 'GET /desk' | 'POST /save'
  user?: string
}

/** Records a login, a save and a logout, and waits for the review. */
async function reviewed({ place = 'form', lasts = 'load', onlyOnce, needsLoad, renewsCookie, user = 'ada' }: Desk) {
  const [saved, asked, done] = [[] as string[], [] as string[], new Set<string>()]
  const site = await startSite((sent) => {
    const { cookies, form, query, headers, text } = sent
    asked.push(sent.asked)
    if (sent.asked === 'GET /login') return { html: '<form><input name="password" type="password"></form>' }
    if (sent.asked === 'POST /login') return { to: '/desk', headers: { 'set-cookie': `sid=${randomUUID()}` } }
    if (done.has(cookies['sid'] + sent.asked)) return { status: 409 }
    if (sent.asked === onlyOnce) done.add(cookies['sid'] + sent.asked)
    const second = createHash('sha1').update(new Date().toUTCString()).digest('hex')
    const value = { load: randomUUID(), session: `k${cookies['sid']!.slice(0, 18)}`, second }[lasts]
    const renewed = renewsCookie ? { 'set-cookie': `state=${randomUUID()}` } : {}
    if (sent.asked === 'GET /desk')
      return {
        html: `<input type="hidden" name="draft" value="${value}">`,
        headers: place === 'cookie' ? { 'set-cookie': `draft=${value}` } : renewed,
      }
    if (sent.asked === 'POST /save' && needsLoad && asked.at(-3) !== 'GET /desk') return { status: 409 }
    if (sent.asked === 'POST /save')
      saved.push(
        form.get('draft') ?? query.get('draft') ?? headers['x-draft'] ?? cookies['draft'] ?? JSON.parse(text).draft,
      )
    return { html: 'Done', headers: renewed }
  })
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/login`)
  const login = { name: visitor.type('name', user), password: visitor.type('password', 'secret-word', 'password') }
  await visitor.send('POST', `${site}/login`, { form: login })
  const draft = /value="(.*)"/.exec((await visitor.send('GET', `${site}/desk`)).text)![1]!
  await visitor.send('GET', `${site}/news`)
  const sent = { form: { form: { draft } }, json: { json: { draft } }, header: { headers: { 'x-draft': draft } } }
  await visitor.send(
    'POST',
    `${site}/save${place === 'url' ? `?draft=${draft}` : ''}`,
    { ...sent, url: {}, cookie: {} }[place],
  )
  await visitor.send('GET', `${site}/logout${place === 'cookie' ? '' : `?draft=${draft}`}`)
  if (lasts === 'second') await sleep(1100)
  const announced: number[] = []
  const changed = () => void (visit.view.isReplayingTask === true && announced.push(saved.length))
  const visit: Visit = new Visit('', { insecure: false, changed })
  visit.read(visitor.har)
  visit.correlate({})
  await vi.waitFor(() => expect(visit.view.state).toBe('ready'), TIMEOUT)
  const { task } = outcomeOfRecording(visit, { plan: { users: 1, loginOnce: true } }, null)
  const once = task.steps!.flatMap(({ name, once }) => (once === 'user' ? name : []))
  return { visit, task, once, saved, asked, announced, login: visit.view.result!.loginOnce }
}

test.each<Place>(['form', 'json', 'url', 'header', 'cookie'])(
  'a value that is new with each load keeps its page in the iteration, if a write sends it: %s',
  async (place) => {
    const { task, saved, asked, announced, login } = await reviewed({ place })
    expect([announced, saved.length]).toEqual([[2], 4])
    expect(login).toEqual({ repeatedPages: ['GET /desk'], reusedValues: [] })
    saved.length = asked.length = 0
    expect((await executeIterations(task, { count: 3 })).filter(({ ok }) => !ok)).toEqual([])
    expect([saved.length, new Set(saved).size]).toEqual([3, 3])
    expect(asked.filter((one) => /log/.test(one))).toEqual(['GET /login', 'POST /login', 'GET /logout'])
  },
)

test('an id that is made of the current second keeps its page in the iteration', async () => {
  const { saved, login } = await reviewed({ lasts: 'second' })
  expect(login).toEqual({ repeatedPages: ['GET /desk'], reusedValues: [] })
  expect(saved.at(-1)).not.toBe(saved.at(-2))
})

test.each<Place>(['header', 'cookie'])(
  'a value that lasts for the session leaves its page in the login, and that task runs too: %s',
  async (place) => {
    const { once, login, asked, announced } = await reviewed({ place, lasts: 'session' })
    expect(once).toEqual(['GET /login', 'POST /login', 'GET /desk'])
    expect(login).toEqual({ repeatedPages: [], reusedValues: [] })
    expect(announced).toEqual([2, 4])
    const iteration = ['GET /news', 'POST /save']
    expect(asked.slice(-8)).toEqual([...once, ...iteration, ...iteration, 'GET /logout'])
  },
)

test('a cookie that each response renews keeps no page in the iteration', async () => {
  const { login } = await reviewed({ lasts: 'session', renewsCookie: true })
  expect(login).toEqual({ repeatedPages: [], reusedValues: [] })
})

test('a page stays in the iteration if the task fails without it, although its value lasts', async () => {
  const { once, login } = await reviewed({ lasts: 'session', needsLoad: true })
  expect(once).not.toContain('GET /desk')
  expect(login).toEqual({ repeatedPages: ['GET /desk'], reusedValues: [] })
})

test.each<Place>(['form', 'cookie'])(
  'if the replay throws, the review says so and offers the safe task: %s',
  async (place) => {
    vi.mocked(executeIterations).mockRejectedValueOnce(new Error('too many open files'))
    const { once, login } = await reviewed({ place, lasts: 'session' })
    expect(once).toEqual(['GET /login', 'POST /login'])
    expect(login).toMatchObject({ repeatedPages: ['GET /desk'], problem: { message: 'too many open files' } })
  },
)

test.each<Place>(['form', 'cookie'])(
  'a page that cannot be loaded again stays in the login, and its value is named: %s',
  async (place) => {
    const { once, login, announced } = await reviewed({ place, onlyOnce: 'GET /desk' })
    expect(announced).toEqual([2, 3])
    expect(once).toContain('GET /desk')
    expect(login).toEqual({ repeatedPages: [], reusedValues: [{ name: 'draft', step: 'GET /desk' }] })
  },
)

test('the review names a write that fails in the second iteration', async () => {
  const { login } = await reviewed({ onlyOnce: 'POST /save' })
  expect(login!.failure).toEqual({ step: 'POST /save', iteration: 2, status: 409 })
})

test.each([
  ['bob', ['users']],
  ['eve', ['users', 'users_2']],
])('a further scenario shares the accounts of the task only if it was recorded with one: %s', async (user, data) => {
  const readers = (await reviewed({})).visit
  readers.setAccounts('bob,apple-1\nmax,apple-2')
  const { spec } = masked({ spec: readers.task() } as Task)
  const into = { id: 'a', destination: { as: 'scenario', name: 'Authors' } } as const
  const { task } = outcomeOfRecording((await reviewed({ user })).visit, { into }, spec)
  expect(Object.keys(task.data!)).toEqual(data)
  expect(task.data![data.at(-1)!]!.content).toContain(user)
  expect(JSON.stringify(task.scenarios!['Authors'])).toContain(`{{${data.at(-1)}.name}}`)
})
