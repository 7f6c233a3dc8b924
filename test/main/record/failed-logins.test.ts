import { randomBytes } from 'node:crypto'
import { describe, expect, test } from 'vitest'
import { correlateRecording, readRecording } from '../../../src/main/record/recorded-task.ts'
import { basicHeader } from '../../../src/main/record/traffic/credentials.ts'
import { createPlayer } from '../../../src/main/record/traffic/player.ts'
import { playAsBob } from '../../support/played-visit.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

const formWith = (token) =>
  `<form method="post"><input type="hidden" name="token" value="${token}"><input name="user"><input name="password" type="password"></form>`
const tokenIn = ({ text }) => /value="([^"]+)"/.exec(text)?.[1]

/** A site whose token works for one attempt. `refuse` gets a function that makes a form with a new token. */
async function startLogin(refuse) {
  const tokens = new Set()
  const site = { url: '', refused: 0, saved: [], isDown: () => false }
  const form = () => {
    const token = `${randomBytes(12).toString('hex')}+/=`
    tokens.add(token)
    return formWith(token)
  }
  site.url = await startSite(({ asked, form: sent, cookies }) => {
    if (site.isDown(asked)) return { status: 500, html: 'Sorry' }
    if (asked === 'GET /login') return { html: form() }
    if (asked === 'POST /login') {
      if (!tokens.delete(sent.get('token'))) return { status: 403 }
      const user = sent.get('user')
      if (sent.get('password') === `${user}-secret`) return { to: '/home', headers: { 'set-cookie': `user=${user}` } }
      site.refused++
      return refuse(form)
    }
    if (asked === 'POST /save') site.saved.push(cookies['user'])
    return { html: 'Welcome' }
  })
  return site
}

/** Tries each `name password`, and then saves something. */
async function visit(url, attempts, visitor = new Visitor()) {
  let token = tokenIn(await visitor.send('GET', `${url}/login`))
  for (const [name, secret] of attempts.map((one) => one.split(' '))) {
    const [user, password] = [visitor.type('user', name), visitor.type('password', secret, 'password')]
    let page = await visitor.send('POST', `${url}/login`, { form: { token, user, password } })
    if (page.location !== '') page = await visitor.send('GET', `${url}${page.location}`)
    if (secret !== `${name}-secret`) token = tokenIn(page) ?? tokenIn(await visitor.send('GET', `${url}/login`))
  }
  await visitor.send('POST', `${url}/save`, { form: { done: 'yes' } })
  return visitor
}

const REFUSALS = {
  'the form and status 200': (form) => ({ html: form() }),
  'the form and status 401': (form) => ({ status: 401, html: form() }),
  'a redirect back': () => ({ to: '/login' }),
  'a redirect back with a query': () => ({ to: '/login?again=1' }),
}
const STEPS = ['GET /login', 'POST /login', 'GET /home', 'POST /save']

describe.each(['a recording', 'a HAR file'])('in %s', (kind) => {
  const played = (visitor) => {
    if (kind === 'a HAR file') visitor.typed.length = 0
    return playAsBob(visitor)
  }

  test.each(Object.keys(REFUSALS))('failed logins that got %s are left out, and never sent again', async (refusal) => {
    const site = await startLogin(REFUSALS[refusal])
    const visitor = await visit(site.url, ['ada mistyped-and-long', 'adx ada-secret', 'ada ada-secret'])
    const { spec, users, leftOutRequests } = await played(visitor)
    expect(spec.steps.map(({ name }) => name)).toEqual(STEPS)
    expect(users).toEqual([{ name: 'ada', password: 'ada-secret' }])
    expect(site).toMatchObject({ refused: 2, saved: ['ada', 'ada', 'bob'] })
    expect(leftOutRequests.slice(0, 2)).toEqual(Array(2).fill({ request: 'POST /login', reason: 'failedLogin' }))
  })

  test.each([
    [401, { message: 'No' }],
    [200, { success: false }],
    [200, { errors: [{ message: 'No' }] }],
    [200, { token: null }],
  ])('a JSON login that got %i and %j is left out', async (status, refusal) => {
    const passwords = []
    let token
    const url = await startSite(({ asked, text, headers }) => {
      if (asked !== 'POST /api/login') return { status: headers['x-token'] === token ? 200 : 401, json: {} }
      const { email, password } = JSON.parse(text)
      passwords.push(password)
      if (password !== `${email}-secret`) return { status, json: refusal }
      return { json: { success: true, token: (token = randomBytes(12).toString('hex')) } }
    })
    const visitor = new Visitor()
    const email = visitor.type('email', 'ada')
    for (const typed of ['ada-secre', 'ada-secret'])
      await visitor.send('POST', `${url}/api/login`, {
        json: { email, password: visitor.type('password', typed, 'password') },
      })
    await visitor.send('GET', `${url}/api/me`, { headers: { 'x-token': token } })
    await played(visitor)
    expect(passwords).toEqual(['ada-secre', 'ada-secret', 'ada-secret', 'bob-secret'])
  })
})

test('the page that is loaded again after a refusal without a form gives the token', async () => {
  const site = await startLogin(() => ({ html: 'Try again.' }))
  const { spec } = await playAsBob(await visit(site.url, ['ada mistyped', 'ada ada-secret']))
  expect(spec.steps.filter(({ request }) => request.method === 'POST')).toHaveLength(2)
  expect(site.refused).toBe(1)
})

test('the page after a refusal stays if the recording has no other', async () => {
  const site = await startLogin(REFUSALS['a redirect back'])
  const visitor = await visit(site.url, ['ada mistyped', 'ada ada-secret'])
  visitor.entries.shift()
  expect((await playAsBob(visitor)).spec.steps.map(({ name }) => name)).toEqual(STEPS)
})

test('a name that is corrected after the password was typed is that of the user', async () => {
  const site = await startLogin(REFUSALS['the form and status 200'])
  const visitor = await visit(site.url, ['adx ada-secret', 'ada ada-secret'])
  visitor.typed.pop()
  expect((await playAsBob(visitor)).users).toEqual([{ name: 'ada', password: 'ada-secret' }])
})

/** The numbers of the requests that are left out. Each is `path body status response`. */
function leftOutOf(...lines) {
  const entries = lines.map((line, i) => {
    const [path, body, status, text = '{}'] = line.split(' ')
    const sent = body.includes(':')
      ? { method: 'GET', headers: [{ name: 'Authorization', value: basicHeader({ name: 'ada', password: body }) }] }
      : { method: 'POST', postData: { mimeType: 'application/x-www-form-urlencoded', text: body } }
    return {
      startedDateTime: new Date(1000 * i).toISOString(),
      request: { url: `http://127.0.0.1${path}`, ...sent },
      response: { status: Number(status), content: { mimeType: 'application/json', text } },
    }
  })
  const kept = readRecording({ log: { entries } }).requests.map(({ at }) => at / 1000)
  return [...lines.keys()].filter((i) => !kept.includes(i))
}

test.each([
  [
    'two users log in',
    [],
    '/login user=ada&password=a 200',
    '/logout x=1 200',
    '/login user=bob&password=b 200 {"a":1}',
  ],
  ['users are created', [], '/users name=ada&password=a 200 {"id":1}', '/users name=bob&password=b 200 {"id":2}'],
  ['no good login follows', [], '/login user=ada&password=a 200', '/login user=ada&password=b 401'],
  [
    'the password changes',
    [],
    '/login user=ada&password=a 200',
    '/me password=b 200',
    '/login user=ada&password=b 200',
  ],
  [
    'a code is asked for',
    [0],
    '/login user=ada&password=x 401',
    '/login user=ada&password=a 401',
    '/login user=ada&password=a&otp=1 200',
  ],
  [
    'a second login fails first',
    [2],
    '/login user=ada&password=a 200',
    '/logout x=1 200',
    '/login user=ada&password=x 401',
    '/login user=ada&password=a 200',
  ],
  ['the login is HTTP Basic', [0], '/home :x 401', '/home :a 200'],
])('only failed logins before a good one are left out if %s', (_, expected, ...lines) => {
  expect(leftOutOf(...lines)).toEqual(expected)
})

test.each([
  ['everything', /./, 'document', 'POST'],
  ['the page with the token', /^GET/, 'document', 'GET'],
  ['everything before the login of a script', /./, 'xhr', 'GET'],
  ['the login of a script', /^POST/, 'xhr', 'POST'],
])(
  'if the site answers %s with 500, the replay gives the status and does not blame the password',
  async (_, down, type, method) => {
    const site = await startLogin(() => ({ status: 401 }))
    const { har } = await visit(site.url, ['ada ada-secret'])
    har.log.entries[1]._resourceType = type
    site.isDown = (asked) => down.test(asked)
    await expect(correlateRecording(readRecording(har), { play: createPlayer() })).rejects.toMatchObject({
      message: `The site answered ${method} ${site.url}/login with status 500, so the login could not be repeated.`,
      hint: expect.not.stringContaining('password'),
    })
  },
)
