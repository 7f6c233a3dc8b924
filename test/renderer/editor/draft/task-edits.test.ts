import { createPinia, setActivePinia } from 'pinia'
import { expect, onTestFinished, test, vi } from 'vitest'
import { computed, createApp, effectScope, reactive } from 'vue'
import { createAutosave } from '../../../../src/renderer/src/editor/draft/autosave.ts'
import { addEdit, createEditHistory } from '../../../../src/renderer/src/editor/draft/form-history.ts'
import { useTaskEdits, type EditPlace } from '../../../../src/renderer/src/editor/draft/task-edits.ts'
import { emptyForm, specInput } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { BRIDGE } from '../../../../src/renderer/src/stores/bridge.ts'
import { defaultTaskSpec, parseTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { maskSpec } from '../../../../src/shared/task/secrets/mask-spec.ts'
import type { Task, TaskSpec } from '../../../../src/shared/task/task.ts'

const SPEC = { ...defaultTaskSpec('http://a.test/'), name: 'first' }

function appWithTasks(isFolder = false) {
  vi.useFakeTimers()
  const items = new Map<string, string>()
  vi.stubGlobal('localStorage', {
    getItem: (key: string) => items.get(key) ?? null,
    setItem: items.set.bind(items),
    removeItem: items.delete.bind(items),
  })
  onTestFinished(() => void vi.useRealTimers().unstubAllGlobals())
  const stored = new Map<string, TaskSpec>([['a', SPEC]])
  async function invoke(command: string, { id = 'created', spec }: { id?: string; spec?: TaskSpec }) {
    if (command === 'task.list') return []
    if (command.startsWith('project.') && spec === undefined) return []
    if (spec !== undefined) stored.set(id, spec)
    const shown = maskSpec(stored.get(id)!)
    return { id, spec: shown, ...(isFolder && { file: { path: `${id}.yaml`, version: JSON.stringify(shown) } }) }
  }
  const pinia = createPinia()
  const app = createApp({})
    .use(pinia)
    .provide(BRIDGE as symbol, { invoke })
  setActivePinia(pinia)

  function editor() {
    const form = reactive(emptyForm())
    const spec = computed(() => {
      const parsed = parseTaskSpec(specInput(form))
      return parsed.ok ? parsed.value : null
    })
    const undoneOutside: boolean[] = []
    const history = createEditHistory(
      form,
      () => null,
      (): EditPlace => ({ page: 'request', tab: 'headers', key: undefined }),
      ({ isOutside = false }) => undoneOutside.push(isOutside),
    )
    const autosave = createAutosave(form, spec, () => history.resume(autosave.edits.value!))
    return { form, history, autosave, undoneOutside }
  }

  /** Opens an editor, makes the edits, and leaves it at once after the last. */
  async function visit(id: string | null, ...edits: ((opened: ReturnType<typeof editor>) => unknown)[]) {
    const scope = effectScope()
    const opened = app.runWithContext(() => scope.run(editor))!
    await opened.autosave.open(id)
    for (const edit of edits) {
      await vi.advanceTimersByTimeAsync(5000)
      edit(opened)
    }
    await vi.advanceTimersByTimeAsync(0)
    const left = opened.autosave.leave()
    scope.stop()
    await left
    return opened
  }
  return { stored, visit }
}

type Opened = Awaited<ReturnType<ReturnType<typeof appWithTasks>['visit']>>
const rename = (name: string) => (opened: Opened) => (opened.form.name = name)
const undo = ({ history }: Opened) => history.undo()
const redo = ({ history }: Opened) => history.redo()

test.each([false, true])('Undo and Redo last when the editor is left (in a folder: %s)', async (isFolder) => {
  const { stored, visit } = appWithTasks(isFolder)
  await visit('a', rename('second'), rename('third'))
  await visit('a', undo, undo)
  expect(stored.get('a')!.name).toBe('first')
  await visit('a', redo)
  expect(stored.get('a')!.name).toBe('second')
})

test('a new task keeps its edits under its first id, and the next new task has none', async () => {
  const { stored, visit } = appWithTasks()
  await visit(null, rename('incomplete'))
  await visit(null, ({ form }) => (form.steps[0]!.request.url = 'http://b.test/'))
  expect(stored.get('created')!.name).toBe('incomplete')
  expect((await visit(null)).history.canUndo.value).toBe(false)
  const { form, undoneOutside } = await visit('created', undo, undo)
  expect([form.name, form.steps[0]!.request.url, undoneOutside]).toEqual(['', '', [false, false]])
})

test('a secret that comes back masked is no edit', async () => {
  const { visit } = appWithTasks()
  await visit('a', ({ form }) => form.env.push({ name: 'KEY', value: 'secret' }))
  const { form, history } = await visit('a', undo)
  expect([form.env, history.canUndo.value]).toEqual([[], false])
})

test.each([false, true])('a change from elsewhere is one edit (in a folder: %s)', async (isFolder) => {
  const { stored, visit } = appWithTasks(isFolder)
  await visit('a', rename('mine'), rename('undone'), undo)
  stored.set('a', { ...SPEC, name: 'theirs' })
  await visit('a', redo)
  expect(stored.get('a')!.name).toBe('theirs')
  expect((await visit('a', undo)).undoneOutside).toEqual([true])
  expect(stored.get('a')!.name).toBe('mine')
  await visit('a', undo, redo, redo)
  expect(stored.get('a')!.name).toBe('theirs')
})

test('Undo leads from a draft to what was saved elsewhere in the meantime', async () => {
  const { stored, visit } = appWithTasks()
  await visit('a', ({ form }) => (form.steps[0]!.request.url = ''))
  stored.set('a', { ...SPEC, name: 'theirs' })
  expect((await visit('a', undo)).form.name).toBe('theirs')
})

test('the edits of tasks that were left are limited in number and in size', () => {
  appWithTasks()
  const { follow } = useTaskEdits()
  const open = (id: string) => follow({ id, spec: SPEC } as Task, null)
  const first = open('first')
  for (let i = 0; i < 30; i++) open(`other ${i}`)
  expect(open('first')).not.toBe(first)

  const large = open('large')
  for (const letter of 'abcde')
    addEdit(large, { state: { ...large.state, name: letter.repeat(10_000_000) } }, large.state)
  open('first')
  expect(open('large').past.map(({ state }) => state.name[0])).toEqual(['c', 'd', 'e'])
})
