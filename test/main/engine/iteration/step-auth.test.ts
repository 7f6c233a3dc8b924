import { expect, it } from 'vitest'
import { manualExample } from '../../../support/manual-example.ts'
import { startSite } from '../../../support/site.ts'
import { scrubberOf } from '../../../../src/main/engine/request/scrubber.ts'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { workloadsIn } from '../../../../src/shared/task/scenarios/scenarios.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

it('sends each step with the nearest authentication', async () => {
  const seen: Record<string, string | undefined> = {}
  const site = await startSite(({ path, headers }) => {
    seen[path] = headers['authorization']
    return { json: { token: 'abc' } }
  })
  const task = requireTaskSpec({ ...manualExample('connections.md', 'auth: none', site), env: { PASSWORD: 'pw' } })
  for (const { spec } of workloadsIn(task)) await tryOnce(spec)
  expect(seen).toStrictEqual({
    '/login': `Basic ${btoa('ada:pw')}`,
    '/orders': 'Bearer abc',
    '/logo.svg': undefined,
    '/products': undefined,
  })
})

it('removes the credentials of a step from error samples', () => {
  const steps = [{ request: { url: 'http://h/' }, auth: { type: 'basic', username: 'ada', password: 'open-sesame' } }]
  const scrub = scrubberOf(requireTaskSpec({ load: { connections: 1, requests: 1 }, steps }))
  for (const secret of ['open-sesame', btoa('ada:open-sesame')]) expect(scrub(secret)).not.toContain(secret)
})
