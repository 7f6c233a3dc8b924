import { expect, test } from 'vitest'
import { executeOnce } from '../../../../src/main/engine/try/try-once.ts'
import { createPlayer } from '../../../../src/main/record/traffic/player.ts'
import { correlateRecording, readRecording, taskOf } from '../../../../src/main/record/recorded-task.ts'
import { answerOf } from '../../../../src/main/record/traffic/recorded-request.ts'
import { refusalIn } from '../../../../src/main/record/traffic/refusals.ts'
import { startSite } from '../../../support/site.ts'
import { Visitor } from '../../../support/visitor.ts'

const correlated = async (visitor: Visitor) =>
  taskOf(await correlateRecording(readRecording(visitor.har), { play: createPlayer() }))

/** A webmail site that answers a form with a script, which reports the result to the parent frame. */
async function startMail(isKnown: (address: string) => boolean) {
  const sent: string[] = []
  const site = await startSite(({ asked, form }) => {
    if (asked === 'GET /') return { html: '<div id="app"></div>' }
    const to = form.get(asked === 'POST /share' ? 'guest' : '_to')!.replace(/,\s*$/, '')
    if (!isKnown(to)) return { html: `<script>parent.show("SMTP Error (550): ${to} is unknown","error",0)</script>` }
    sent.push(`${to}: ${form.get('subject')}`)
    return { html: '<script>parent.sent_successfully("confirmation","Message sent successfully.")</script>' }
  })
  return { site, sent }
}

test('a mail goes to the person it was written to', async () => {
  const { site, sent } = await startMail(() => true)
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const form = { _to: `${visitor.type('', 'ben@example.test')},`, subject: visitor.type('subject', 'Roses on Friday') }
  await visitor.send('POST', `${site}/send`, { form })

  const { spec, different } = await correlated(visitor)
  expect(different).toEqual([])
  expect(spec.steps![1]!.checks).toEqual(['status == 200', 'body contains "Message sent successfully."'])
  expect((await executeOnce(spec, [])).steps!.map(({ ok }) => ok)).toEqual([true, true])
  expect(sent.slice(1)).toEqual(Array(2).fill(expect.stringMatching(/^ben@example\.test: Roses on Friday \d+$/)))
})

test('a text is sent as typed if the site refuses a generated one with status 200', async () => {
  const { site, sent } = await startMail((address) => address === 'ben@example.test')
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const form = { guest: visitor.type('guest', 'ben@example.test'), subject: visitor.type('subject', 'Roses on Friday') }
  await visitor.send('POST', `${site}/share`, { form })

  const { spec, different } = await correlated(visitor)
  expect(different).toEqual([])
  expect((await executeOnce(spec, [])).steps!.map(({ ok }) => ok)).toEqual([true, true])
  expect(sent).toHaveLength(3)
})

test('names a request that the site refuses with status 200, and the run fails', async () => {
  let isFull = false
  const site = await startSite(({ asked }) => {
    if (asked === 'GET /') return { html: '<form method="post"><p class="hint">Errors are shown here</p></form>' }
    if (!isFull) return { html: '<p class="hint">Errors are shown here</p><h1>Thank you</h1>' }
    return { html: '<p class="hint">Errors are shown here</p><p class="error">The list is full</p>' }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  await visitor.send('POST', site, { form: { name: visitor.type('name', 'Trail run') } })
  isFull = true

  expect((await correlated(visitor)).different).toEqual(['POST /: error / 200'])
})

test('notices that a page asks for the login again', async () => {
  const sessions = new Set<string>()
  let isOpen = true
  const login = '<form method="post"><input name="user"><input type="password" name="pass"></form>'
  const site = await startSite(({ asked, cookies }) => {
    if (asked === 'POST /') {
      const session = `s${sessions.size}-${Math.random().toString(36).slice(2)}`
      if (isOpen) sessions.add(session)
      return { to: '/notes', headers: { 'set-cookie': `session=${session}; Path=/` } }
    }
    return { html: sessions.has(cookies['session']!) ? '<h1>Notes</h1>' : login }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const form = { user: visitor.type('user', 'ada'), pass: visitor.type('pass', 'lovelace-1815', 'password') }
  await visitor.send('POST', site, { form })
  await visitor.send('GET', `${site}/notes`)
  isOpen = false

  expect((await correlated(visitor)).different).toEqual(['GET /notes: login / 200'])
})

/** A site with generated pages that are loaded by scripts. Their Last-Modified header is the current time. */
async function startReports() {
  const reports: { name: string; tree: string; site: string }[] = []
  let tokens = 0
  let token = ''
  const site = await startSite(({ asked, query, form }) => {
    const headers = { 'last-modified': new Date().toUTCString() }
    if (asked === 'GET /') return { html: '<div id="app"></div>' }
    if (asked === 'POST /reports.php') {
      if (form.get('token') !== token) return { to: '/reports.php?header=false', headers }
      token = ''
      reports.push({ name: form.get('name')!, tree: form.get('tree_id')!, site: form.get('site_id')! })
      return { to: `/reports.php?action=edit&id=${reports.length}`, headers }
    }
    const name = reports[Number(query.get('id')) - 1]?.name
    token = `sid:${(++tokens * 7919).toString(16).padStart(20, 'a5c3e')},${Math.floor(Date.now() / 1000)}`
    const options = `<select id='tree_id' name='tree_id'><option value='1' selected>Main</option></select>`
    return {
      html: `${name === undefined ? '' : `<a href="reports.php?id=${query.get('id')}">${name}</a>`}
        <form><input type="hidden" name="token" value="${token}"><input name="name">${options}</form>`,
      headers,
    }
  })
  return { site, reports }
}

test('replays dynamic pages that scripts have loaded, and extracts their tokens', async () => {
  const { site, reports } = await startReports()
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const save = async (page: string, name: string) => {
    const { text } = await visitor.send('GET', `${site}${page}`)
    const token = /value="([^"]*)/.exec(text)![1]!
    const form = { token, name: visitor.type('name', name), tree_id: '1', site_id: '-1' }
    return visitor.send('POST', `${site}/reports.php?header=false`, { form })
  }
  const { location } = await save('/reports.php?action=new&api=/api/', 'Harbour traffic')
  await save(`${location}&api=/api/`, 'Late ships')

  const { spec, different } = await correlated(visitor)
  expect(different).toEqual([])
  expect(spec.steps!.map(({ name }) => name)).toHaveLength(5)
  expect(spec.steps![2]!.checks).toEqual([
    'status == 302',
    'header location contains "/reports.php"',
    'header location contains "action=edit"',
  ])
  expect((await executeOnce(spec, [])).steps!.filter(({ ok }) => !ok)).toEqual([])
  expect(reports.map(({ tree, site: of }) => [tree, of])).toEqual(Array(6).fill(['1', '-1']))
})

test('names a form that is refused by a redirect back to it', async () => {
  const { site } = await startReports()
  const visitor = new Visitor()
  const token = /value="([^"]*)/.exec((await visitor.send('GET', `${site}/reports.php`)).text)![1]!
  const form = { token, name: visitor.type('name', 'Harbour traffic') }
  await visitor.send('POST', `${site}/reports.php`, { form })
  // The page with the token is missing.
  visitor.entries.splice(0, 1)
  await visitor.send('GET', site)

  expect((await correlated(visitor)).different).toEqual(['POST /reports.php: /reports.php?header=false / 302'])
})

test('does not compare a page with one that is missing in the recording', () => {
  const [login, missing, other] = ['<input type="password">', '', '<h1>Notes</h1>'].map((body) =>
    answerOf(200, [], body),
  )
  expect(refusalIn(other!, login!, false)).toBe('login')
  expect(refusalIn(missing!, login!, false)).toBeNull()
})
