import { expect, test } from 'vitest'
import { exampleLimit } from '../../../src/renderer/src/editor/checks/series-row.ts'
import { withoutSecrets, withSecrets } from '../../../src/renderer/src/editor/draft-storage.ts'
import { monitorForm, setMonitorUrl } from '../../../src/renderer/src/editor/monitors/monitor-form.ts'
import { emptyForm } from '../../../src/renderer/src/editor/task-form.ts'
import { MASK, MASKED_KEY } from '../../../src/shared/task/masking.ts'

const url = 'http://db.test/metrics'

test('a draft does not contain the secrets of monitors', () => {
  const monitor = monitorForm({
    url,
    auth: { type: 'bearer', token: 's3cret' },
    key: MASKED_KEY.replace(MASK, 's3cret'),
  })
  const form = { ...emptyForm(), monitors: [monitor] }
  expect(JSON.stringify(withoutSecrets(form))).not.toContain('s3cret')
  expect(withSecrets(withoutSecrets(form), form).monitors).toEqual([monitor])
})

test('a monitor with another server asks for its secret again', () => {
  const form = monitorForm({ name: 'db.test', url, auth: { type: 'bearer', token: MASK } })
  setMonitorUrl(form, `${url}/all`)
  expect([form.name, form.auth.token]).toEqual(['db.test', MASK])
  setMonitorUrl(form, 'http://other.test/')
  expect([form.name, form.auth.token]).toEqual(['', ''])
})

test('a threshold begins with a limit in the unit of its series', () => {
  const monitors = [
    {
      name: 'db',
      series: [
        { name: 'pay', role: 'downstream' },
        { name: 'cache', unit: 'bytes' },
      ],
    },
  ]
  expect(['host.cpu', 'pay', 'cache'].map((name) => exampleLimit(name, monitors))).toEqual(['80%', '50ms', '512MB'])
})
