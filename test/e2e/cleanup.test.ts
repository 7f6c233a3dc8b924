import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { temporaryFolder } from '../support/folder.ts'
import { openTab } from './editor-places.ts'
import { open } from './host.ts'

test('a step is marked to clean up, and Try once goes through all branches and names what it has not reached', async () => {
  const { url } = await serve(({ path }) => [path === '/read' ? 500 : 200, '{"id":7}'])
  const folder = temporaryFolder()
  const file = join(folder.path, 'items.yaml')
  const step = (name: string, path = '') => ({ name, request: { url: url + name + path } })
  const steps = [
    { ...step('create'), extract: { id: '$.id' } },
    step('read'),
    step('change'),
    step('delete', '/{{step.id}}'),
    step('browse'),
  ]
  const flow = [{ choose: [{ do: ['create', 'read', 'change', 'delete'] }, { do: ['browse'] }] }]
  writeFileSync(file, JSON.stringify({ name: 'items', load: { users: 1, duration: '1s' }, steps, flow }))
  const host = await open('console', { folder: folder.path })
  onTestFinished(() => host.close().then(folder.remove))
  const { page } = host
  await page.getByTestId('task-row').click()
  const row = (name: string) => page.getByTestId('step-row').filter({ hasText: name })
  await row('delete').click()
  await openTab(page, 'step')
  await page.getByRole('switch', { name: /^Cleans up/ }).click()
  await page.getByTestId('try-button').click()
  await page.getByText('Not reached, and so not tried: change.').waitFor()
  for (const name of ['delete', 'browse']) expect(await row(name).innerText()).toContain('200')
})
