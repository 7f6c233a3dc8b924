import { join } from 'node:path'
import { expect, test } from 'vitest'
import { withRawBodies } from '../../../../src/main/imports/common/raw-bodies.ts'
import { serve } from '../../../support/answering-server.ts'
import { runCommand } from '../../../support/command.ts'
import { folderWith } from '../../../support/script-project.ts'

test.each([
  ['application/json', '["{{step.id}}","{{vars.plain}}","{{raw step.cut}}","{{raw vars.escaped}}"]'],
  ['text/xml', '<a>{{raw step.id}}{{vars.plain}}{{raw rows.markup}}{{uuid}}</a>'],
  ['application/x-www-form-urlencoded', 'a={{step.cut}}&{{raw rows.fields}}&b={{vars.plain}}&c={{raw vars.encoded}}'],
  ['text/plain', '{{step.cut}}'],
])('only values that can have the syntax of the body are inserted as they are: %s', (type, expected) => {
  const request = { headers: { 'Content-Type': type }, body: expected.replaceAll('raw ', '') }
  const values = { 'vars.encoded': 'a%40b', 'vars.plain': 'a & "b"', 'vars.escaped': 'a\\nb', 'rows.markup': 'a\n<b/>' }
  const [step] = withRawBodies([{ request, extract: { id: '$.id', cut: 'body "a(.*)"' } }], (name) => values[name])
  expect(step.request.body).toBe(expected)
})

test('a part of a response is sent back as it came', async () => {
  const part = '<b>Köln &amp; Ulm</b>'
  const { url, seen } = await serve(`<a>${part}</a>`)
  const exec = "pm.globals.set('part', pm.response.text().match(/<a>(.*)<.a>/)[1])"
  const body = { mode: 'raw', raw: '<c>{{part}}</c>', options: { raw: { language: 'xml' } } }
  const item = [
    { request: url, event: [{ listen: 'test', script: { exec } }] },
    { request: { url, method: 'POST', body } },
  ]
  const cwd = folderWith({ 'c.json': JSON.stringify({ item }) })
  await runCommand(['run', 'c.json', '-c', '1', '-n', '1'], { cwd, dataDir: join(cwd, 'data') })
  expect(seen[1].body).toBe(`<c>${part}</c>`)
})
