import { expect, test } from 'vitest'
import { nextTick, reactive } from 'vue'
import { useAuthScope } from '../../../../src/renderer/src/editor/scenarios/use-auth-scope.ts'
import { specInput, taskForm } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

test('a token from a login authenticates only the selected scenario', async () => {
  const [load, request] = [{ connections: 1, duration: '1s' }, { url: 'http://shop.test/' }]
  const steps = [{ request, once: 'user', extract: { token: '$.token' } }, { request }]
  const form = reactive(taskForm(requireTaskSpec({ scenarios: { buy: { load, steps }, browse: { load, request } } })))
  const saved = (): unknown[] => {
    const { auth, scenarios } = requireTaskSpec(specInput(form))
    return [auth, scenarios!['buy']!.auth, scenarios!['browse']!.auth]
  }
  const { scope, auth } = useAuthScope(form, () => form.scenarios[0])
  auth.value.type = 'bearer'
  await nextTick()
  auth.value.token = '{{step.token}}'
  const own = { type: 'bearer', token: '{{step.token}}' }
  expect(saved()).toEqual([undefined, own, undefined])

  const shared = { type: 'bearer', token: 'fixed' }
  scope.value = 'shared'
  Object.assign(auth.value, shared)
  expect(saved()).toEqual([shared, undefined, undefined])
  scope.value = 'own'
  expect(saved()).toEqual([shared, own, undefined])
})
