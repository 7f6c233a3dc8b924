import { expect, test } from 'vitest'
import { createPlayer } from '../../../src/main/record/traffic/player.ts'
import { correlateRecording, readRecording, taskOf } from '../../../src/main/record/recorded-task.ts'
import { executeOnce } from '../../../src/main/engine/try/try-once.ts'
import { withDataFiles } from '../../../src/shared/imports/data-files.ts'
import { closing } from '../../support/closing.ts'
import { startNotesApp } from '../../support/notes-app.ts'
import { visitNotes } from '../../support/notes-visit.ts'
import { playAsBob } from '../../support/played-visit.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

test('a recorded visit becomes a task that works for every user', async () => {
  const app = closing(await startNotesApp())
  const har = await visitNotes(app.url)
  const bob = { name: 'bob', password: 'builder 42&x' }
  const correlated = await correlateRecording(readRecording(har), { credentials: bob, play: createPlayer() })
  const { spec, users, data, review, different } = taskOf(correlated)
  expect(different).toEqual([])
  expect(app.notes().map(({ user }) => user)).toEqual(['ada', 'bob'])
  expect(users).toEqual([{ name: 'ada', password: 'lovelace-1815' }, bob])
  expect(JSON.stringify([spec, review])).not.toContain('lovelace')
  expect(spec.steps!.flatMap(({ extract = {} }) => Object.entries(extract))).toEqual([
    ['token', 'input token'],
    ['note_id', 'header location "notes/([^/?&#]*)"'],
    ['x_csrf', 'meta csrf'],
    ['version', '$.note.version'],
  ])

  expect(data).toBe('name,password\nada,lovelace-1815\nbob,builder 42&x\n')
  const rows = 'name,password\nbob,builder 42&x\nada,lovelace-1815\n'
  const result = await executeOnce(withDataFiles(spec, [{ name: 'users.csv', text: rows }]), [])
  expect(result.steps!.filter(({ ok }) => !ok)).toEqual([])
  expect(app.notes().at(-1)).toMatchObject({
    user: 'bob',
    title: expect.stringMatching(/^Of the \{\{day\}\} \d{10}$/),
    text: expect.stringMatching(/^And then it rained \d{10}$/),
  })
})

test('after a login that fails, nothing else is sent', async () => {
  const app = closing(await startNotesApp())
  const har = await visitNotes(app.url)
  const credentials = { name: 'bob', password: 'guess' }
  const wrong = correlateRecording(readRecording(har), { credentials, play: createPlayer() })
  await expect(wrong).rejects.toThrow('The login as bob did not work a second time. Nothing else was sent.')
  expect(app.notes()).toHaveLength(1)
})

test('accepts that the first visit to a page differs from the next ones', async () => {
  const lists = new Map<string, string>()
  const site = await startSite(({ asked, form, cookies, query }) => {
    const user = cookies['user'] ?? ''
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /') return { to: '/lists', headers: { 'set-cookie': `user=${form.get('user')}; Path=/` } }
    if (asked === 'POST /lists') lists.set(user, form.get('name')!)
    else if (!lists.has(user) && !query.has('all')) return { to: '/lists?all' }
    return { html: 'Lists' }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const user = { user: visitor.type('user', 'ada'), password: visitor.type('password', 'ada-secret', 'password') }
  await visitor.send('POST', site, { form: user })
  await visitor.send('GET', `${site}/lists`)
  await visitor.send('GET', `${site}/lists?all`)
  await visitor.send('POST', `${site}/lists`, { form: { name: visitor.type('name', 'Gardeners') } })

  const { spec } = await playAsBob(visitor)
  expect([...lists.keys()]).toEqual(['ada', 'bob'])
  expect(spec.steps![2]!.checks).toEqual(['status < 400'])
})
