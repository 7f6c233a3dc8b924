import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { summaryOf } from '../support/cli.ts'
import { test } from '../support/cluster-test.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startSite } from '../support/site.ts'

test('the nodes of a cluster upload the file of each unique row once, in a loop', async ({ cluster, terminal }) => {
  const sent: string[] = []
  const url = await startSite(({ text, headers }) => ({ json: sent.push(`${headers['team']} ${text.trim()}`) }))
  const folder = temporaryFolder().path
  const names = [...'abcdefghijklmnopqrstuvwx']
  // Large enough to be stored apart from the task.
  for (const name of names) writeFileSync(join(folder, name), name.padEnd(5000))
  const task = {
    load: { users: 8, duration: '1m' },
    headers: { team: 'shop' },
    data: { docs: { csv: 'docs.csv', mode: 'unique', content: ['file', ...names].join('\n') } },
    steps: [{ name: 'upload', request: { url, bodyFile: '{{docs.file}}' } }],
    flow: [{ repeat: 3, nextRow: ['docs'], do: ['upload'] }],
  }
  writeFileSync(join(folder, 'task.json'), JSON.stringify(task))
  await Promise.all([cluster.worker('w1'), cluster.worker('w2')])
  const ended = await terminal.run('run', join(folder, 'task.json'), '--workers', '2', '--json')
  expect(sent.sort(), ended.stderr).toEqual(names.map((name) => `shop ${name}`))
  expect(summaryOf(ended).nodes.length).toBeGreaterThan(1)
})
