import { createPinia, setActivePinia } from 'pinia'
import { expect, onTestFinished, test, vi } from 'vitest'
import { computed, createApp, effectScope, reactive } from 'vue'
import { createAutosave } from '../../../../src/renderer/src/editor/draft/autosave.ts'
import { emptyForm, specInput } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { BRIDGE } from '../../../../src/renderer/src/stores/bridge.ts'
import { useTasks } from '../../../../src/renderer/src/stores/tasks.ts'
import { defaultTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import type { TaskSpec } from '../../../../src/shared/task/task.ts'

function appWith(bridge: object) {
  vi.useFakeTimers()
  const items = new Map<string, string>()
  vi.stubGlobal('localStorage', {
    getItem: (key: string) => items.get(key) ?? null,
    setItem: items.set.bind(items),
    removeItem: items.delete.bind(items),
  })
  onTestFinished(() => void vi.useRealTimers().unstubAllGlobals())
  const pinia = createPinia()
  const app = createApp({}).use(pinia)
  setActivePinia(pinia)
  return app.provide(BRIDGE as symbol, bridge)
}

/** A stored task that was renamed in an editor while the server was away. */
async function editedOffline() {
  const server = { isUp: true, spec: defaultTaskSpec('http://a.test/') }
  const listeners = new Set<(state: string) => void>()
  const app = appWith({
    async invoke(_: string, { spec = server.spec }: { spec?: TaskSpec }) {
      if (!server.isUp) throw new Error('no response')
      return { id: 'a', spec: (server.spec = spec) }
    },
    onConnection(listener: (state: string) => void) {
      listeners.add(listener)
      return () => listeners.delete(listener)
    },
  })
  async function openEditor() {
    const [form, scope] = [reactive(emptyForm()), effectScope()]
    const spec = computed(() => requireTaskSpec(specInput(form)))
    await app.runWithContext(() => scope.run(() => createAutosave(form, spec, () => {}))!).open('a')
    await vi.advanceTimersByTimeAsync(5000)
    return { form, scope }
  }
  async function reconnect(): Promise<void> {
    for (const listener of listeners) listener('open')
    await vi.advanceTimersByTimeAsync(5000)
  }
  const { form, scope } = await openEditor()
  server.isUp = false
  form.name = 'mine'
  await vi.advanceTimersByTimeAsync(5000)
  server.isUp = true
  return { server, openEditor, reconnect, close: () => scope.stop() }
}

test.each(['open', 'closed'])('an edit is saved when the connection is back, with the editor %s', async (editor) => {
  const { server, reconnect, close } = await editedOffline()
  if (editor === 'closed') close()
  await vi.advanceTimersByTimeAsync(5000)
  await reconnect()
  expect(server.spec.name).toBe('mine')
})

test('a draft is saved when its task is opened again', async () => {
  const { server, openEditor, close } = await editedOffline()
  close()
  await openEditor()
  expect(server.spec.name).toBe('mine')
})

test('a draft does not overwrite a task that has changed since', async () => {
  const { server, openEditor, reconnect, close } = await editedOffline()
  close()
  server.spec = { ...server.spec, name: 'theirs' }
  expect((await openEditor()).form.name).toBe('mine')
  await reconnect()
  expect(server.spec.name).toBe('theirs')
})

test.each([
  ['broken', null, { name: 'mine', isLost: true }],
  ['changed', 'theirs', { name: 'theirs', isLost: false }],
])('the editor notices a file that is %s before its own save is confirmed', async (_, next, expected) => {
  const named = (name: string) => ({
    id: 'a',
    spec: { ...defaultTaskSpec('http://a.test/'), name },
    file: { path: 'a.yaml', version: name },
  })
  let onDisk: object | null = null
  const saved = Promise.withResolvers()
  const app = appWith({
    invoke: async (command: string) =>
      command === 'project.save' ? saved.promise : (onDisk ?? Promise.reject(new Error('broken'))),
  })
  async function write(name: string | null): Promise<void> {
    onDisk = name === null ? null : named(name)
    Object.assign(app.runWithContext(useTasks), { rows: onDisk === null ? [] : [{ task: onDisk }] })
    await vi.advanceTimersByTimeAsync(5000)
  }
  await write('first')
  const form = reactive(emptyForm())
  const spec = computed(() => requireTaskSpec(specInput(form)))
  const editor = app.runWithContext(() => effectScope().run(() => createAutosave(form, spec, () => {}))!)
  await editor.open('a')
  await vi.advanceTimersByTimeAsync(5000)
  form.name = 'mine'
  await vi.advanceTimersByTimeAsync(5000)
  await write(next)
  saved.resolve(named('mine'))
  await vi.advanceTimersByTimeAsync(5000)
  expect({ name: form.name, isLost: editor.isFileLost.value }).toEqual(expected)
})
