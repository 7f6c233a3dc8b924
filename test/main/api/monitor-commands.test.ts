import { expect, test } from 'vitest'
import { serve } from '../../support/answering-server.ts'
import { openProject } from '../../support/project-folder.ts'

const METRICS = 'process_resident_memory_bytes 1000\njobs_waiting 3\n'

test('the test of a monitor lists its series, and sends a stored secret only to its server', async () => {
  const [exporter, other] = [await serve(METRICS), await serve(METRICS)]
  const { url } = exporter
  const monitors = [
    { url, auth: { type: 'bearer', token: 's3cret' }, series: [{ name: 'Jobs', query: 'jobs_waiting' }] },
  ]
  const { api, get } = await openProject({
    'a.json': JSON.stringify({ load: { rate: 1, duration: 1 }, request: { url }, monitors }),
  })
  const { id, spec } = await get('a.json')
  const monitor = spec.monitors![0]
  const { series } = await api['monitor.test']({ id, monitor })
  expect(Object.fromEntries(series.map(({ name, value }) => [name, value]))).toEqual({
    'process.memory': 1000,
    Jobs: 3,
  })
  expect(exporter.seen[0]!.headers.authorization).toBe('Bearer s3cret')
  await expect(api['monitor.test']({ id, monitor: { ...monitor, url: other.url } })).rejects.toMatchObject({
    problems: [{ path: 'monitors[0].auth.token' }],
  })
  expect(other.seen).toEqual([])
})

test('a monitor of an environment is saved in its file, and tested with its secrets', async () => {
  const { url, seen } = await serve(METRICS)
  const { api } = await openProject()
  const monitor = { name: 'db', url, insecure: true, headers: { 'x-api-key': '{{env.KEY}}' } }
  const environment = { name: 'qa', secrets: ['KEY'], monitors: [monitor] }
  const { environments } = await api['environment.save']({ environment, secretValues: { KEY: 's3cret' } })
  expect(environments).toEqual([environment])
  await api['monitor.test']({ monitor, environment: 'qa' })
  expect(seen[0]!.headers['x-api-key']).toBe('s3cret')
})
