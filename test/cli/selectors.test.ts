import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { startCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { responseOf, startRawServer } from '../support/raw-server.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

test('the built program loads the libraries for selectors and charsets', async () => {
  const server = await startRawServer(() => responseOf('["<b>x</b>"]', ['content-type: text/html']))
  onTestFinished(() => server.close())
  const file = join(folder.path, 'order.xml')
  writeFileSync(file, '<n id="{{seq}}">\xd5\xc5\xc8\xfd</n>', 'latin1')
  const checks = ['css "b" == x', 'xpath "//b" == x', '$[:1] exists'].flatMap((check) => ['--check', check])
  const body = ['-H', 'content-type: text/xml; charset=GBK', '--data-file', file]
  const ended = await startCli(['try', server.url, ...body, ...checks], { dataDir: folder.path }).ended
  expect(ended).toMatchObject({ code: 0, stdout: expect.stringContaining('<n id="1">张三</n>') })
  expect(server.requests[0]).toContain('<n id="1">\xd5\xc5\xc8\xfd</n>')
})

test('a script of the built program loads the HTML parser, which it shares with selectors', async () => {
  const server = await startRawServer(() => responseOf('<input name=csrf value="a&amp;b">'))
  onTestFinished(() => server.close())
  const file = join(folder.path, 'page.js')
  const script = `import http from 'k6/http'
    export default function () {
      http.post('${server.url}', 'token ' + http.get('${server.url}').html().find('input[name=csrf]').val())
    }`
  writeFileSync(file, script)
  expect(await startCli(['try', file], { dataDir: folder.path }).ended).toMatchObject({ code: 0 })
  expect(server.requests[1]).toContain('token a&b')
})
