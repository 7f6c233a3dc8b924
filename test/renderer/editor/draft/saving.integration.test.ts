import { createPinia, disposePinia } from 'pinia'
import { describe, expect, onTestFinished, test } from 'vitest'
import { createApp, effectScope, nextTick } from 'vue'
import { rewrite } from '../../../../src/renderer/src/editor/data/attached-files.ts'
import { appendRow } from '../../../../src/renderer/src/editor/data/typed-rows.ts'
import { createDraft } from '../../../../src/renderer/src/editor/draft/draft.ts'
import { useOpenTasks } from '../../../../src/renderer/src/editor/draft/open-tasks.ts'
import { createTypedText } from '../../../../src/renderer/src/editor/draft/typed-text.ts'
import { rename, settleNames } from '../../../../src/renderer/src/editor/names/rename.ts'
import { BRIDGE } from '../../../../src/renderer/src/stores/bridge.ts'
import { hasDraft } from '../../../../src/renderer/src/stores/draft-key.ts'
import { useTasks } from '../../../../src/renderer/src/stores/tasks.ts'
import { dispatch } from '../../../../src/shared/contract/rpc.ts'
import { renamedMask } from '../../../../src/shared/task/masking.ts'
import { samplesOf } from '../../../released/samples.ts'
import { serve } from '../../../support/answering-server.ts'
import { stubStorage } from '../../../support/browser-storage.ts'
import { openProject } from '../../../support/project-folder.ts'

const SHOP = '# ours\nname: shop\nload: { rate: 5/s, duration: 60s }\nrequest:\n  url: http://127.0.0.1:9/a\n'

/** A task in the real API, and tabs that edit it. */
async function setUp(kind = 'file') {
  const storage = stubStorage('localStorage')
  const project = await openProject(kind === 'file' ? { 'shop.yaml': SHOP } : {})
  const { api } = project
  if (kind === 'stored') await api['project.close']({})
  const spec = { name: 'shop', load: { rate: '5/s', duration: '60s' }, request: { url: 'http://127.0.0.1:9/a' } }
  const { id } = await (kind === 'file' ? project.get('shop.yaml') : api['task.create']({ spec }))
  const network = { isUp: true, onReset: new Set<() => void>() }
  const bridge = {
    async invoke(command, input) {
      if (!network.isUp) throw new Error('no response')
      return JSON.parse(JSON.stringify(await dispatch(api, command, JSON.parse(JSON.stringify(input)))))
    },
    onReset: (listener) => (network.onReset.add(listener), () => network.onReset.delete(listener)),
  }

  async function openTab(opened: string | null = id, session = new Map()) {
    const [pinia, scope] = [createPinia(), effectScope()]
    const app = createApp({}).use(pinia).provide(BRIDGE, bridge)
    const inApp = (work) => app.runWithContext(() => scope.run(work))
    const close = () => (scope.stop(), disposePinia(pinia))
    onTestFinished(close)
    stubStorage('sessionStorage', session)
    const draft = inApp(createDraft)
    await draft.open(opened)
    const yaml = inApp(() => createTypedText(draft))
    return {
      draft,
      yaml,
      openTasks: inApp(useOpenTasks),
      save: () => draft.flush().catch(() => null),
      hear: () =>
        inApp(useTasks)
          .load()
          .then(nextTick)
          .then(() => draft.document.settled()),
      reload: () =>
        nextTick()
          .then(close)
          .then(() => openTab(opened, session)),
    }
  }
  const saved = async () => (await api['task.get']({ id })).spec
  const change = async (fields) => api['task.update']({ id, spec: { ...(await saved()), ...fields } })
  return { ...project, id, storage, network, openTab, saved, change }
}

test('a renamed secret keeps its value when its old name is used again', async () => {
  const { openTab, change, api, id } = await setUp('stored')
  const { url, seen } = await serve()
  await change({ env: { TOKEN: 'first-value' }, request: { url } })
  const { draft, save } = await openTab()
  Object.assign(draft.form.env[0], { name: 'OLD', value: renamedMask('TOKEN') })
  await nextTick().then(save)
  draft.form.env.push({ name: 'TOKEN', value: 'second-value' })
  await nextTick().then(save)
  draft.request.url = `${url}{{env.OLD}}/{{env.TOKEN}}`
  await nextTick().then(save)
  await api['task.tryOnce']({ id, spec: (await api['task.get']({ id })).spec })
  expect(seen.map(({ path }) => path)).toEqual(['/first-value/second-value'])
})

describe.each(['stored', 'file'])('a %s task', (kind) => {
  test('keeps the header of another tab when an incomplete edit is completed', async () => {
    const { openTab, saved } = await setUp(kind)
    const one = await openTab()
    one.draft.request.url = ''
    expect(await one.save()).toBeNull()
    const two = await openTab()
    two.draft.request.headers.push({ name: 'x-team', value: 'a' })
    await two.save()
    one.draft.request.url = 'http://127.0.0.1:9/b'
    await one.save()
    expect((await saved()).request).toMatchObject({ url: 'http://127.0.0.1:9/b', headers: { 'x-team': 'a' } })
    await two.hear()
    expect([one.draft.state, two.draft.state, two.draft.request.url]).toEqual([
      'saved',
      'saved',
      'http://127.0.0.1:9/b',
    ])
  })

  test('keeps an invalid text over a reload, without its secret, and is not saved meanwhile', async () => {
    const { openTab, saved, storage, id } = await setUp(kind)
    const first = await openTab()
    first.yaml.text = `${first.yaml.text.replace('shop', 'typed')}auth: { type: bearer, token: s3cr3t }\ntags: [`
    await first.save()
    expect([first.draft.state, first.yaml.error.code, hasDraft(id)]).toEqual(['edited', 'bad-input', true])
    expect([...storage.values()].join()).not.toContain('s3cr3t')
    const { yaml, draft, save } = await first.reload()
    expect([yaml.text, draft.document.lacksSecrets]).toEqual([expect.stringMatching(/typed.*••• }\ntags: \[$/s), true])
    yaml.text = yaml.text.replace('•••', 'again').replace('[', '{ team: a }')
    expect(await save()).toBe(id)
    expect([await saved(), hasDraft(id)]).toMatchObject([{ name: 'typed', tags: { team: 'a' } }, false])
  })

  test('merges a typed text with the forms and with a change from outside', async () => {
    const { openTab, saved, change } = await setUp(kind)
    const { yaml, draft, save, hear } = await openTab()
    yaml.text += 'tags: ['
    draft.form.name = 'by form'
    await save()
    await change({ load: { rate: '7/s', duration: '60s' } })
    await hear()
    yaml.text = yaml.text.replace('[', '{ team: a }')
    await save()
    expect([draft.state, await saved()]).toMatchObject([
      'saved',
      { name: 'by form', load: { rate: 7 }, tags: { team: 'a' } },
    ])
  })

  test.each([
    ['mine', 'typed', 'theirs'],
    ['theirs', 'theirs', 'typed'],
  ])('keeps both sides of a conflict in a text if the user chooses %s', async (keep, kept, copied) => {
    const { openTab, saved, change, list, id } = await setUp(kind)
    const { yaml, draft, save } = await openTab()
    yaml.text = yaml.text.replace('shop', 'typed')
    await change({ name: 'theirs' })
    expect([await save(), draft.state, yaml.text]).toEqual([null, 'conflict', expect.stringContaining('typed')])
    expect(await draft.document.choose(keep)).toHaveLength(1)
    expect([draft.state, draft.form.name, (await saved()).name]).toEqual(['saved', kept, kept])
    expect((await list()).find((task) => task.id !== id).spec.name).toContain(copied)
  })

  test('keeps the forms too when a conflict ends in which they differ from the text', async () => {
    const { openTab, change, list } = await setUp(kind)
    const { yaml, draft, save } = await openTab()
    yaml.text = yaml.text.replace('9/a', '9/typed')
    draft.request.url = 'http://127.0.0.1:9/form'
    await change({ request: { url: 'http://127.0.0.1:9/theirs' } })
    await save()
    expect(await draft.document.choose('mine')).toHaveLength(2)
    const paths = (await list()).map(({ spec }) => new URL(spec.request.url).pathname)
    expect(paths.sort()).toEqual(['/form', '/theirs', '/typed'])
  })

  test('says that it was deleted elsewhere, and comes back with the edit', async () => {
    const { openTab, saved, api, id } = await setUp(kind)
    const first = await openTab()
    await api['task.delete']({ id })
    await first.hear()
    expect(first.draft.state).toBe('gone')
    first.draft.form.name = 'edited'
    const { draft, save } = await first.reload()
    await draft.document.choose('mine')
    expect([await save(), (await saved()).name]).toEqual([id, 'edited'])
  })

  test('keeps Undo while another task is open, also of a change from outside', async () => {
    const { openTab, saved, change, id } = await setUp(kind)
    const { draft, save } = await openTab()
    draft.form.name = 'mine'
    await draft.open(null)
    await draft.open(id)
    await draft.open(null)
    await change({ name: 'theirs' })
    await draft.open(id)
    expect([draft.form.name, draft.document.undo().isOutside, draft.form.name]).toEqual(['theirs', true, 'mine'])
    draft.document.undo()
    await save()
    expect((await saved()).name).toBe('shop')
  })

  test('keeps the name of a new secret whose value a reload has lost', async () => {
    const { openTab, saved, id } = await setUp(kind)
    const first = await openTab()
    first.draft.form.env.push({ name: 'KEY', value: 's3cr3t' })
    expect(await (await first.reload()).save()).toBe(id)
    expect((await saved()).env).toHaveProperty('KEY')
  })

  test('asks again for a secret that a reload has lost, instead of sending the old one to the new server', async () => {
    const { openTab, change } = await setUp(kind)
    await change({ auth: { type: 'basic', username: 'a', password: 'old-secret' } })
    const first = await openTab()
    first.draft.form.auth.password = 'new-secret'
    first.draft.request.url = 'http://127.0.0.2:9/'
    const { draft } = await (await first.reload()).reload()
    expect([draft.form.auth.password, draft.document.lacksSecrets]).toEqual(['', true])
  })
})

test('Undo and Redo restore the comments of a file, after typing and after a change from outside', async () => {
  const { openTab, read, write, scan } = await setUp()
  const { yaml, draft, save, hear } = await openTab()
  const [typed, outside] = [SHOP.replace('ours', 'typed'), `# outside\n${SHOP.replace('shop', 'theirs')}`]
  yaml.text = typed
  await save()
  write('shop.yaml', outside)
  await scan().then(hear)
  const texts = []
  for (const move of ['undo', 'undo', 'redo', 'redo']) {
    draft.document[move]()
    await save()
    texts.push(read('shop.yaml'))
  }
  expect(texts).toEqual([typed, SHOP, typed, outside])
})

test('incomplete forms are not replaced by a text of the file that changes the same field', async () => {
  const { openTab, saved } = await setUp()
  const first = await openTab()
  first.draft.request.url = ''
  first.draft.form.name = 'by form'
  first.yaml.text = first.yaml.text.replace('shop', 'typed')
  await first.save()
  const { draft } = await first.reload()
  expect([draft.state, draft.form.name, (await saved()).name]).toEqual(['conflict', 'by form', 'typed'])
})

test('an edit of the forms keeps a comment that was added outside meanwhile', async () => {
  const { openTab, read, write } = await setUp()
  const { draft, save } = await openTab()
  draft.form.name = 'mine'
  write('shop.yaml', `${SHOP}# outside\n`)
  await save()
  expect(read('shop.yaml')).toBe(`${SHOP.replace('shop', 'mine')}# outside\n`)
})

test('an edit is saved when the connection is back, although its task was left', async () => {
  const { openTab, network, saved } = await setUp('stored')
  const { draft } = await openTab()
  network.isUp = false
  draft.form.name = 'mine'
  await draft.flush().catch(() => null)
  await draft.open(null)
  network.isUp = true
  for (const listener of network.onReset) listener()
  await expect.poll(async () => (await saved()).name, { timeout: 30_000 }).toBe('mine')
})

test('an import does not replace an unfinished new task', async () => {
  const { draft, save } = await (await setUp('stored')).openTab(null)
  draft.form.name = 'by hand'
  await draft.open(null, true)
  draft.request.url = 'http://127.0.0.1:9/imported'
  await save()
  await draft.open(null)
  expect([draft.id, draft.form.name]).toEqual([null, 'by hand'])
})

test('the steps of Undo of a task that was left are limited in size', async () => {
  const { openTab, id } = await setUp('stored')
  const { draft, openTasks } = await openTab(null)
  const { document } = await openTasks.open(id)
  for (const letter of 'abcde') document.steps.past.push({ value: { name: letter.repeat(10_000_000) } })
  await draft.open(null)
  expect(document.steps.past.map(({ value }) => value.name[0])).toEqual(['c', 'd', 'e'])
})

test.each([
  ['a new task', false, 'edited'],
  ['an unknown version', true, 'conflict'],
])('a draft of an earlier release for %s opens, and overwrites nothing', async (_, hasTask, state) => {
  const { openTab, storage, id } = await setUp('stored')
  const { draft: earlier } = samplesOf('00ce4e2').sampleJson('draft.json')
  storage.set(`stampede.draft.3.${hasTask ? id : 'aside-0'}`, JSON.stringify(earlier))
  const { draft } = await (await openTab(hasTask ? id : null)).reload()
  expect([draft.form.name, draft.state, storage.size]).toEqual([earlier.name, state, 1])
})

test.each([
  ['Łuków', ['cities.csv', 'shop.yaml']],
  ['北京', ['cities-2.csv', 'cities.csv', 'shop.yaml']],
])('a row with %s goes into a file in a code page if that has its letters', async (city, names) => {
  const { openTab, write, scan, files, saved } = await setUp()
  write('cities.csv', Buffer.from('city\r\n\xa3\xf3d\x9f\r\n', 'latin1'))
  write('shop.yaml', `${SHOP}data:\n  cities: { csv: cities.csv, encoding: windows-1250 }\n`)
  await scan()
  const { draft, save } = await openTab()
  appendRow(draft.form.data[0], { city })
  await save()
  expect([files(), (await saved()).data.cities.content.trim().split(/\s+/)]).toEqual([names, ['city', 'Łódź', city]])
})

describe.each(['stored', 'file'])('the secrets in a draft of a %s task', (kind) => {
  /** Sends the saved task to its server. */
  const send = async ({ api, id, saved }) => api['task.tryOnce']({ id, spec: await saved() })

  test.each([
    ['one', ['AC']],
    ['one to the name that another had', ['AX', 'BA']],
    ['two that swap their names', ['AX', 'BA', 'XB']],
  ])('keep the values that were typed and saved, after a rename of %s', async (_, renames) => {
    const [task, { url, seen }] = [await setUp(kind), await serve()]
    const first = await task.openTab()
    const { form } = first.draft
    form.env.push({ name: 'A', value: 'first-value' }, { name: 'B', value: 'second-value' })
    first.draft.request.url = `${url}{{env.A}}/{{env.B}}`
    await first.save()
    first.draft.request.headers.push({ name: 'not valid', value: 'a' })
    for (const [from, to] of renames) {
      rename(
        form,
        form.env.find(({ name }) => name === from),
        to,
      )
      settleNames(form)
    }
    const { draft, save } = await first.reload()
    expect(draft.document.lacksSecrets).toBe(false)
    draft.request.headers.pop()
    expect(await save()).toBe(task.id)
    await send(task)
    expect(seen.map(({ path }) => path)).toEqual(['/first-value/second-value'])
  })

  function typeSecrets({ request }, url) {
    const body = '{"password": "hush-3-hush", "client_secret": "hush-4-hush", "token": "{{uuid}}"}'
    Object.assign(request, { method: 'POST', url: `${url}?access_token=hush-1-hush`, body })
    request.headers.push({ name: 'Authorization', value: 'Bearer hush-2-hush' })
  }

  test('are asked for again if they were typed into a request or a variable', async () => {
    const { openTab, network, storage } = await setUp(kind)
    const first = await openTab()
    typeSecrets(first.draft, 'http://127.0.0.1:9/')
    first.draft.request.form.push({ name: 'password', value: 'hush-5-hush' })
    first.draft.form.vars.push({ name: 'password', value: 'hush-6-hush' })
    network.isUp = false
    await first.save()
    expect([...storage.values()].join()).not.toContain('hush')
    network.isUp = true
    const { draft, save } = await first.reload()
    expect([draft.document.lacksSecrets, await save(), draft.request.body]).toEqual([
      true,
      null,
      '{"password": "•••", "client_secret": "•••", "token": "{{uuid}}"}',
    ])
    const paths = ['vars.password', 'request.url', 'request.headers.Authorization', 'request.body']
    expect(draft.problems.map(({ path }) => path)).toEqual(paths)
  })

  test('come back if they were saved, also into a text that was changed around them', async () => {
    const [task, { url, seen }] = [await setUp(kind), await serve()]
    const first = await task.openTab()
    typeSecrets(first.draft, url)
    first.draft.form.vars.push({ name: 'password', value: 'hush-5-hush' })
    first.draft.request.headers.push({ name: 'x-own', value: '{{vars.password}}' })
    await first.save()
    const { request } = first.draft
    Object.assign(request, { url: request.url.replace('?', 'b?'), body: request.body.replace('{', '{"n": 1, ') })
    request.headers.push({ name: 'not valid', value: 'a' })
    const { draft, save } = await (await first.reload()).reload()
    expect([[...task.storage.values()].join().includes('hush'), draft.document.lacksSecrets]).toEqual([false, false])
    draft.request.headers.pop()
    expect([draft.problems, await save()]).toEqual([[], task.id])
    await send(task)
    expect(seen).toMatchObject([
      { path: '/b?access_token=hush-1-hush', headers: { authorization: 'Bearer hush-2-hush', 'x-own': 'hush-5-hush' } },
    ])
    expect(JSON.parse(seen[0].body)).toMatchObject({ n: 1, password: 'hush-3-hush', client_secret: 'hush-4-hush' })
  })

  test('do not go to the server of the draft if they were changed meanwhile', async () => {
    const { openTab, change } = await setUp(kind)
    await change({ headers: { authorization: 'Bearer hush-1-hush' } })
    const first = await openTab()
    first.draft.request.url = 'http://127.0.0.2:9/'
    first.draft.request.headers.push({ name: 'not valid', value: 'a' })
    await change({ headers: { authorization: 'Bearer hush-2-hush' } })
    expect((await first.reload()).draft.state).toBe('conflict')
  })

  test.each([
    ['env:\n  PEM: |\n    hush\n    hush\n', 'env.PEM'],
    ['headers:\n  Authorization: Bearer hush\n', 'headers.Authorization'],
  ])('are asked for again at their line of the text %j', async (typed, path) => {
    const { openTab, saved } = await setUp(kind)
    const first = await openTab()
    first.yaml.text += `${typed}tags: [`
    const { draft, yaml, save } = await first.reload()
    yaml.text = yaml.text.replace('tags: [', '')
    expect(await save()).toBeNull()
    const problems = yaml.error?.problems ?? draft.saveError?.problems ?? draft.problems
    expect(problems).toMatchObject([{ path, message: expect.stringContaining('no value is stored') }])
    expect(await saved()).not.toHaveProperty(path)
  })
})

async function withAccounts() {
  const task = await setUp()
  task.write('accounts.csv', 'name,password,role\nann,hush-1,a\nbob,hush-2,b\n')
  task.write('shop.yaml', `${SHOP}data:\n  accounts: { csv: accounts.csv, secret: [password] }\n`)
  await task.scan()
  return task
}

test('a draft keeps the cells of edited rows that are not secret, and no row gets its former secret', async () => {
  const { openTab, storage, read } = await withAccounts()
  const first = await openTab()
  rewrite(first.draft.form.data[0], 'name,password,role\nann,•••,a\nbob,hush-3,b\ncy,hush-4,c\n')
  const { draft, save } = await first.reload()
  const [row] = draft.form.data
  expect([...storage.values()].join()).not.toContain('hush')
  expect([row.content, await save()]).toEqual(['name,password,role\nann,•••,a\nbob,•••?,b\ncy,•••?,c\n', null])
  rewrite(row, row.content.replaceAll('•••?', 'again'))
  await save()
  expect(read('accounts.csv')).toBe('name,password,role\nann,hush-1,a\nbob,again,b\ncy,again,c\n')
})

test('a conflict in rows names their file', async () => {
  const { openTab, write, scan } = await withAccounts()
  const { draft, save } = await openTab()
  appendRow(draft.form.data[0], { name: 'cy', password: 'new' })
  write('accounts.csv', 'name,password,role\nann,hush-1,other\n')
  await scan().then(save)
  expect([draft.state, draft.changedPath]).toEqual(['conflict', 'accounts.csv'])
})
