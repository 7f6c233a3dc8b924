import { expect, test } from 'vitest'
import { reactive } from 'vue'
import { thresholdRow } from '../../../../src/renderer/src/editor/checks/threshold-form.ts'
import { followMonitorNames } from '../../../../src/renderer/src/editor/names/monitor-names.ts'
import { emptyForm } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { exampleLimit } from '../../../../src/renderer/src/editor/checks/series-row.ts'
import { formWithoutSecrets, withSecrets } from '../../../../src/renderer/src/editor/draft/form-secrets.ts'
import { monitorForm, setMonitorUrl } from '../../../../src/renderer/src/editor/monitors/monitor-form.ts'
import { MASK, MASKED_KEY } from '../../../../src/shared/task/masking.ts'

const url = 'http://db.test/metrics'

test('a draft does not contain the secrets of monitors', () => {
  const monitor = monitorForm({
    url,
    auth: { type: 'bearer', token: 's3cret' },
    key: MASKED_KEY.replace(MASK, 's3cret'),
  })
  const form = { ...emptyForm(), monitors: [monitor] }
  expect(JSON.stringify(formWithoutSecrets(form))).not.toContain('s3cret')
  expect(withSecrets(formWithoutSecrets(form), form).monitors).toEqual([monitor])
})

test('thresholds follow the name of their monitor, also while it is empty or that of another one', () => {
  const form = reactive({
    monitors: ['db', 'web'].map((name) => monitorForm({ name, url })),
    thresholds: ['db: ', 'web: ', 'd: ', ''].map((name) => thresholdRow(`${name}monitor.jobs.max<80`)),
  })
  followMonitorNames(form)
  const [web, names] = [form.monitors[1]!, () => form.thresholds.map(({ monitored }) => monitored!.monitor)]
  for (const typed of ['', 'd', 'db', 'db2']) web.name = typed
  expect(names()).toEqual(['db', 'db2', 'd', ''])
  web.name = ''
  setMonitorUrl(web, 'http://other.test/')
  form.monitors.splice(0, 1)
  expect(names()).toEqual(['db', 'other.test', 'd', ''])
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
