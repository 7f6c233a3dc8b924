import { beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { nextTick, reactive } from 'vue'
import { EditedDocument } from '../../../../src/renderer/src/stores/documents/document.ts'
import { hasDrafts } from '../../../../src/renderer/src/stores/documents/drafts.ts'
import { editInForm, snapshotOf } from '../../../../src/renderer/src/stores/documents/form.ts'
import { AppError } from '../../../../src/shared/errors.ts'
import { stubStorage } from '../../../support/browser-storage.ts'

const FIRST = { url: 'a', rate: 1, token: '' }
let store, storage

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] })
  storage = stubStorage('localStorage')
  store = { value: FIRST, version: 1, isDeleted: false, isUp: true, copies: [] }
  return () => void vi.useRealTimers()
})

const stored = () => (store.isDeleted ? null : { value: store.value, version: String(store.version) })
const put = (value) => Object.assign(store, { value, version: store.version + 1 }) && stored()
const source = {
  key: () => 'one',
  read: async () => stored(),
  async write(value, base) {
    if (!store.isUp) throw new Error('no response')
    if (base.version !== stored()?.version) throw new AppError('conflict', 'changed')
    return put(value)
  },
  async resolve(keep, mine, theirs) {
    store.copies.push(keep === 'mine' ? theirs.value : mine)
    return { ...(keep === 'mine' ? put(mine) : theirs), copies: ['copy'] }
  },
  restore: async () => (store.isDeleted = false),
  withoutSecrets: (value) => ({ ...value, token: '' }),
  isComplete: ({ url }) => url !== '',
}

async function openTab(session = new Map()) {
  stubStorage('sessionStorage', session)
  const edited = new EditedDocument(source, stored() ?? { value: FIRST, version: null })
  onTestFinished(() => edited.close())
  await edited.resumeDraft()
  const reload = () => (edited.close(), openTab(session))
  return { edited, reload, set: (fields) => edited.change({ ...edited.value, ...fields }) }
}

test('a change is a draft until it is saved, a moment later', async () => {
  const { edited, set } = await openTab()
  set({ rate: 2 })
  expect([edited.state, hasDrafts('one'), store.value.rate]).toEqual(['edited', true, 1])
  await vi.advanceTimersByTimeAsync(600)
  expect([edited.state, hasDrafts('one'), store.value.rate]).toEqual(['saved', false, 2])
})

test('an Undo during a write is saved after it', async () => {
  const { edited, set } = await openTab()
  set({ rate: 2 })
  const saving = edited.save()
  await Promise.resolve()
  edited.undo()
  expect(await saving).toBe(false)
  await vi.advanceTimersByTimeAsync(600)
  expect([edited.state, store.value]).toEqual(['saved', FIRST])
})

test('an Undo during a write survives a reload that comes before the answer', async () => {
  vi.spyOn(source, 'write').mockImplementationOnce((value) => (put(value), new Promise(() => {})))
  const first = await openTab()
  first.set({ rate: 2 })
  await vi.advanceTimersByTimeAsync(600)
  first.edited.undo()
  const { edited } = await first.reload()
  expect([edited.state, edited.value.rate, store.value.rate]).toEqual(['conflict', 1, 2])
})

test.each(['mine', 'theirs'])('what is typed while a conflict ends with %s is saved after it', async (keep) => {
  const { edited, set } = await openTab()
  set({ rate: 2 })
  put({ ...FIRST, rate: 3 })
  await edited.save()
  const { resolve } = source
  vi.spyOn(source, 'resolve').mockImplementationOnce((...args) => (set({ url: 'b' }), resolve(...args)))
  await edited.choose(keep)
  await vi.advanceTimersByTimeAsync(600)
  expect([edited.state, store.value]).toEqual(['saved', { ...FIRST, url: 'b', rate: keep === 'mine' ? 2 : 3 }])
})

test('changes of two tabs are merged, and the merge can be undone', async () => {
  const [one, two] = [await openTab(), await openTab()]
  one.set({ url: 'b' })
  two.set({ rate: 2 })
  await vi.advanceTimersByTimeAsync(600)
  expect(store.value).toEqual({ ...FIRST, url: 'b', rate: 2 })
  expect(two.edited.undo().isOutside).toBe(true)
  expect(two.edited.value).toEqual({ ...FIRST, rate: 2 })
})

test.each([
  ['mine', 2, 3],
  ['theirs', 3, 2],
])('changes that overlap both survive if the user keeps %s', async (keep, kept, copied) => {
  const { edited, set } = await openTab()
  set({ rate: 2 })
  put({ ...FIRST, rate: 3 })
  expect([await edited.save(), edited.state, store.value.rate]).toEqual([false, 'conflict', 3])
  expect(await edited.choose(keep)).toEqual(['copy'])
  expect([edited.state, edited.value.rate, store.value.rate, store.copies[0].rate]).toEqual([
    'saved',
    kept,
    kept,
    copied,
  ])
})

test('each tab gets its own incomplete draft back after a reload, merged with what was saved since', async () => {
  const one = await openTab()
  one.set({ url: '', rate: 2 })
  const two = await openTab()
  expect(two.edited.value).toEqual(FIRST)
  two.set({ url: '', rate: 3 })
  put({ ...FIRST, note: 'new' })
  expect((await one.reload()).edited.value).toEqual({ ...FIRST, url: '', rate: 2, note: 'new' })
  expect((await two.reload()).edited.value).toEqual({ ...FIRST, url: '', rate: 3, note: 'new' })
})

test('a new tab takes the draft of one that has ended', async () => {
  const { edited, set } = await openTab()
  set({ url: '' })
  edited.close()
  await vi.waitFor(async () => expect((await navigator.locks.query()).held).toEqual([]))
  expect([(await openTab()).edited.value.url, storage.size]).toEqual(['', 1])
})

test('a draft has no secret, says so, and is not saved without it', async () => {
  const { set, reload } = await openTab()
  set({ rate: 2, token: 's3cret' })
  expect([...storage.values()].join()).not.toContain('s3cret')
  const { edited } = await reload()
  await vi.advanceTimersByTimeAsync(5000)
  expect([edited.lacksSecrets, edited.state, store.version]).toEqual([true, 'edited', 1])
})

test('a deleted document says so, also after a reload, and comes back with the edit', async () => {
  const tab = await openTab()
  store.isDeleted = true
  tab.set({ rate: 2 })
  await vi.advanceTimersByTimeAsync(600)
  expect(tab.edited.state).toBe('gone')
  const { edited } = await tab.reload()
  expect(edited.state).toBe('gone')
  await edited.choose('mine')
  await vi.advanceTimersByTimeAsync(600)
  expect([edited.state, stored().value.rate]).toEqual(['saved', 2])
})

test('a write that has failed is repeated when the store is back', async () => {
  const { edited, set } = await openTab()
  store.isUp = false
  set({ rate: 2 })
  await expect(edited.save()).rejects.toThrow('no response')
  store.isUp = true
  await edited.refresh()
  await vi.advanceTimersByTimeAsync(600)
  expect([edited.state, edited.error, store.value.rate]).toEqual(['saved', null, 2])
})

test('a form shows its document, and a change in the same tick as a merge is kept', async () => {
  const { edited } = await openTab()
  const form = reactive({})
  editInForm(form, () => edited)
  put({ ...FIRST, url: 'b' })
  const refreshed = edited.refresh()
  form.rate = 2
  await refreshed
  await nextTick()
  expect([form, edited.value]).toEqual([1, 2].map(() => ({ ...FIRST, url: 'b', rate: 2 })))
  edited.undo()
  expect(form).toEqual({ ...FIRST, rate: 2 })
})

test('typing in one field is one step until the user pauses, and a new change ends Redo', async () => {
  const { edited } = await openTab()
  for (const pauseMs of [0, 100, 5000, 100]) {
    vi.setSystemTime(Date.now() + pauseMs)
    edited.change({ ...FIRST, url: `${edited.value.url}a` }, { field: 'url' })
  }
  edited.undo()
  expect(edited.value.url).toBe('aaa')
  edited.change({ ...FIRST, url: 'b' })
  expect([edited.redo(), edited.value.url]).toEqual([undefined, 'b'])
})

test('a snapshot copies only the items that have changed', () => {
  const form = reactive({ steps: [{ request: { url: 'a' } }, { request: { url: 'b' } }] })
  const before = snapshotOf(form)
  form.steps[1]!.request.url = 'c'
  const after = snapshotOf(form)
  expect(after.steps[0]).toBe(before.steps[0])
  expect([before, after].map(({ steps }) => steps[1]!.request.url)).toEqual(['b', 'c'])
})
