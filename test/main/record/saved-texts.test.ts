import { expect, test } from 'vitest'
import { executeOnce } from '../../../src/main/engine/try/try-once.ts'
import { createPlayer } from '../../../src/main/record/traffic/player.ts'
import { correlateRecording, readRecording, taskOf } from '../../../src/main/record/recorded-task.ts'
import { withRunValues } from '../../../src/main/task-files/prepare-run.ts'
import type { TaskSpec } from '../../../src/shared/task/task.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

const passes = async (spec: TaskSpec) => (await executeOnce(withRunValues(spec), [])).steps!.every(({ ok }) => ok)
const replay = ({ har }: Visitor) => correlateRecording(readRecording(har), { play: createPlayer() })
const proofsOf = ({ outline }: ReturnType<typeof taskOf>) =>
  outline.map(({ checks, unproven }) =>
    [...checks.filter(({ kind, isOn }) => isOn && /^saved/.test(kind)).map(({ check }) => check), unproven ?? []]
      .flat()
      .join('; '),
  )

/** A site that saves texts, and a visit that saves one and then opens some pages. */
async function recordPost(typed: string, show: (texts: string[], path: string) => string, ...pages: string[]) {
  const state = { loses: false, texts: [] as string[] }
  const site = await startSite(({ asked, path, form, query }) => {
    if (asked !== 'POST /posts') return { html: show(state.texts, `${path}${query.get('q') ?? ''}`) }
    state.texts.push(state.loses ? '' : form.get('text')!)
    return { to: `/posts/${state.texts.length}` }
  })
  const visitor = new Visitor()
  await visitor.send('POST', `${site}/posts`, { form: { text: visitor.type('text', typed) } })
  for (const page of pages) await visitor.send('GET', `${site}${page}`)
  const correlated = await replay(visitor)
  return { state, correlated, recorded: taskOf(correlated) }
}

const rows = (texts: string[]) => texts.map((text) => `<li>${text}</li>`).join('')
const post = (texts: string[], path: string) => texts[Number(path.split('/')[2]) - 1]!

test.each([
  ['as it is', 'Buy tulips', (text: string) => text, 'draw.text'],
  ['escaped', 'Tom & Jerry', (text: string) => text.replace('&', '&amp;'), 'draw.text_digits'],
  ['as Markdown', 'Buy **tulips**', (text: string) => text.replace(/\*\*(.*)\*\*/, '<b>$1</b>'), 'draw.text_digits'],
])('the page of the own object proves a text that it shows %s, rather than a list', async (_, typed, render, name) => {
  const show = (texts: string[], path: string) => (path === '/' ? rows(texts.map(render)) : render(post(texts, path)))
  const { state, recorded } = await recordPost(typed, show, '/', '/posts/1')
  expect(proofsOf(recorded)).toEqual(['', '', `body contains "{{${name}}}"`])
  expect(await passes(recorded.spec)).toBe(true)
  state.loses = true
  expect(await passes(recorded.spec)).toBe(false)
})

test.each(['/drafts', '/api?action=stashedit'])('a text proves its save, not its draft at %s', async (draft) => {
  const texts: string[] = []
  const site = await startSite(({ asked, path, form }) => {
    if (asked === 'POST /posts') return { to: `/posts/${texts.push(form.get('text')!)}` }
    return { html: asked.startsWith('GET') ? post(texts, path) : 'ok' }
  })
  const visitor = new Visitor()
  const text = visitor.type('text', 'Buy tulips')
  await visitor.send('POST', site + draft, { form: { text } })
  await visitor.send('POST', `${site}/posts`, { form: { text, reason: visitor.type('reason', 'Spring') } })
  await visitor.send('GET', `${site}/posts/1`)
  expect(proofsOf(taskOf(await replay(visitor)))).toEqual(['', '', 'body contains "{{draw.text}}"'])
})

test('a list that scrolls has to show a text of this run, not of this user', async () => {
  const { state, recorded } = await recordPost('Buy tulips', (texts) => rows(texts.toReversed().slice(0, 3)), '/')
  expect(proofsOf(recorded)).toEqual(['', 'body contains "{{vars.text_mark}}"'])
  expect(await passes(recorded.spec)).toBe(true)
  state.loses = true
  expect(await passes(recorded.spec)).toBe(false)
})

test('a list that grows at its end is checked only on request', async () => {
  const { correlated, recorded } = await recordPost('Buy tulips', rows, '/')
  expect(proofsOf(recorded)).toEqual(['checkOff', ''])
  expect(proofsOf(taskOf(correlated, { checksOn: new Set(['1-1']) }))).toEqual(['', 'body contains "{{draw.text}}"'])
})

test.each([
  ['notShown', '/', (texts: string[]) => `<div class="alert alert-success">${texts.at(-1)} was saved</div>`],
  ['notShown', '/find?q=Buy+tulips', (_: string[], path: string) => `<h1>Nothing for ${path}</h1>`],
  ['notInReplay', '/', (texts: string[]) => texts.at(-1)!.slice(0, 15)],
])('a repeated or shortened text proves nothing: %s at %s', async (reason, page, show) => {
  expect(proofsOf((await recordPost('Buy tulips', show, page)).recorded)).toEqual([reason, ''])
})

test('a search has to find the text, not only to repeat it', async () => {
  const show = (texts: string[], path: string) =>
    `<h1>${path}</h1>${rows(texts.filter((text) => text && path.endsWith(text)))}`
  const { state, recorded } = await recordPost('Buy tulips', show, '/find?q=Buy+tulips')
  expect(await passes(recorded.spec)).toBe(true)
  state.loses = true
  expect(await passes(recorded.spec)).toBe(false)
})

test('a text that is sent as recorded is not checked', async () => {
  const { correlated, recorded } = await recordPost('Buy tulips', post, '/posts/1')
  const { id } = recorded.review.find(({ origin }) => origin === 'typed')!
  expect(proofsOf(taskOf(correlated, { choices: new Map([[id, 'fixed']]) }))).toEqual(['', ''])
})

test('an object that all users overwrite has to show a text of this run', async () => {
  const item = { title: 'Lamp', loses: false, overwrite: (title: string) => title }
  const site = await startSite(({ asked, form }) => {
    if (asked === 'GET /items/3') return { html: `<h1>${item.title}</h1>` }
    if (asked === 'GET /find') return { html: rows([item.title]) }
    if (!item.loses) item.title = item.overwrite(form.get('title') ?? item.title)
    return { to: '/items/3' }
  })
  const visitor = new Visitor()
  await visitor.send('POST', `${site}/items/3`, { form: { title: visitor.type('title', 'Red lamp') } })
  await visitor.send('GET', `${site}/items/3`)
  await visitor.send('GET', `${site}/find?q=Red+lamp`)
  await visitor.send('POST', `${site}/like`, { form: {} })
  const recorded = taskOf(await replay(visitor))
  expect(proofsOf(recorded)).toEqual(['', 'body contains "{{vars.title_mark}}"', '', 'noText'])
  item.overwrite = (title) => title.replace(/\d{4}$/, '0000')
  expect(await passes(recorded.spec)).toBe(true)
  item.loses = true
  expect(await passes(recorded.spec)).toBe(false)
})

test('a write is proven even if its address sounds like a read', async () => {
  let guest = ''
  const site = await startSite(({ form }) => ({ html: (guest = form.get('guest') ?? guest) }))
  const visitor = new Visitor()
  await visitor.send('POST', `${site}/check-in`, { form: { guest: visitor.type('guest', 'Miller') } })
  await visitor.send('GET', site)
  expect(proofsOf(taskOf(await replay(visitor)))[1]).toBe('body contains "{{vars.guest_mark}}"')
})

test('JSON is checked in the response to the write and in the next read, and no default hides a lost value', async () => {
  const notes: object[] = []
  const site = await startSite(({ asked, path, text }) => {
    if (asked === 'POST /api/notes') return { json: { id: notes.push(JSON.parse(text)), ...JSON.parse(text) } }
    return { json: asked.startsWith('GET') ? { data: notes[Number(path.split('/')[3]) - 1] } : {} }
  })
  const visitor = new Visitor()
  const nodes = [{ type: 'base.trigger2x' }]
  await visitor.send('POST', `${site}/api/notes`, { json: { title: visitor.type('title', 'A "plan"'), nodes } })
  await visitor.send('GET', `${site}/api/notes/1`)
  await visitor.send('POST', `${site}/api/search`, { json: nodes[0] })
  const recorded = taskOf(await replay(visitor))
  expect(proofsOf(recorded)).toEqual(['$.title == "{{draw.title}}"', '$.data.title == "{{draw.title}}"', ''])
  expect(recorded.spec.steps![1]!.extract).toEqual({ type: '$.data.nodes[0].type' })
  expect(await passes(recorded.spec)).toBe(true)
})

test('says so if the body of the page that shows the text was not recorded', async () => {
  let title = ''
  const site = await startSite(({ asked, form }) => {
    if (asked !== 'POST /save') return { html: `<h1>${title}</h1>` }
    title = form.get('title')!
    return { to: '/note' }
  })
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/new`)
  await visitor.send('POST', `${site}/save`, { form: { title: visitor.type('title', 'A walk in the rain') } })
  await visitor.send('GET', `${site}/note`)
  Object.assign((visitor.entries[2] as { response: object }).response, { content: { mimeType: 'text/html' } })
  const { outline } = taskOf(await replay(visitor))
  expect(outline.map(({ unproven, lacksBody }) => unproven ?? lacksBody)).toEqual([undefined, 'notRecorded', true])
})
