import { expect, test } from 'vitest'
import { unusedSettings } from '../../../../src/main/task-files/scripts/script.ts'

const env = { K6_OUT: 'csv', K6_WEB_DASHBOARD_EXPORT: 'r.html', K6_OTEL_HEADERS: 'a=b', K6_OTEL_FLUSH_INTERVAL: '1s' }
const named = (flags) => unusedSettings({ file: 'a.js', modules: {} }, flags, env).map(({ path }) => path)

test('names the variables of outputs that have no effect', () => {
  expect(named({ readsK6Outputs: true })).toEqual(['K6_OTEL_FLUSH_INTERVAL'])
  expect(named({})).toEqual(['K6_OUT', 'K6_WEB_DASHBOARD_EXPORT', 'K6_OTEL_FLUSH_INTERVAL'])
})
