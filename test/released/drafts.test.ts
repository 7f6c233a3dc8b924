import { expect, test } from 'vitest'
import { withSecrets } from '../../src/renderer/src/editor/draft/form-secrets.ts'
import { specInput, taskForm } from '../../src/renderer/src/editor/draft/task-form.ts'
import { upgradeDraft } from '../../src/renderer/src/editor/draft/upgrade-draft.ts'
import { requireTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import { upgradeTask } from '../../src/shared/upgrade/task.ts'
import { RELEASES, samplesOf } from './samples.ts'

/** The paths of all fields that have a value, such as `.steps.request.url`. */
function fieldsOf(value: unknown, path = ''): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => fieldsOf(item, path))
  if (typeof value !== 'object' || value === null) return value === undefined ? [] : [path]
  return Object.entries(value).flatMap(([key, item]) => [path, ...fieldsOf(item, `${path}.${key}`)])
}

// `draft.json` has a stored task, and the draft that the editor of the release has kept of it.
test.each(RELEASES)('a draft of release $release has all fields of the form, and is saved as its task', (samples) => {
  const { task, draft } = samples.sampleJson('draft.json')
  const spec = requireTaskSpec(upgradeTask(task))
  const form = withSecrets(upgradeDraft(draft), taskForm(spec))
  expect([...new Set(fieldsOf(taskForm(spec))).difference(new Set(fieldsOf(form)))]).toEqual([])
  expect(requireTaskSpec(specInput(form))).toEqual(spec)
})

test('a draft of the first build keeps its virtual users, its number of iterations and its choice of cookies', () => {
  const { draft } = samplesOf('00ce4e2').sampleJson('draft.json')
  const load = { ...draft.load, model: 'closed', connections: '7', requests: '90' }
  const spec = requireTaskSpec(specInput(upgradeDraft({ ...draft, load, cookies: false })))
  expect([spec.load, spec.cookies]).toEqual([{ connections: 7, requests: 90, duration: '6s' }, false])
})
