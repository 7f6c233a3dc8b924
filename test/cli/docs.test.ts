import { afterAll, expect, onTestFinished, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { runCli, startCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { freePort } from '../support/redis.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())
const options = { dataDir: folder.path }

test('in a pipe, docs prints the index with topics in place of links', async () => {
  const { stdout } = await runCli(['docs'], options)
  expect(stdout).toContain('add think time (→ load/think-time)')
  expect(stdout).not.toContain('.md')
  expect(await runCli(['docs', 'qqqzzz'], options)).toMatchObject({ code: 2, stdout: '' })
  expect((await runCli(['docs', 'SMTP server'], options)).stderr).toContain('Nothing in the manual fits')
})

test('the summary names the command that explains its warning', async () => {
  const { url } = await serve()
  const { stdout } = await runCli(['run', url, '--users', '1', '-n', '3', '--check', 'status == 201'], options)
  expect(stdout).toContain('stampede docs warnings/errors')
  expect((await runCli(['docs', 'warnings/errors'], options)).stdout).toMatch(/^## errors\n\nMore than/)
})

test('docs serves the manual, and nothing beside it, until it is stopped', async () => {
  const port = await freePort()
  const started = startCli(['docs', 'think', 'time', '--port', String(port)], options)
  onTestFinished(() => void started.child.kill())
  await started.waitForOutput(/\/manual\/guide\/load\.html#think-time/)
  const get = (path: string) => fetch(`http://127.0.0.1:${port}${path}`)
  expect(await (await get('/manual/guide/load.html')).text()).toContain('id="think-time"')
  expect(await (await get('/')).text()).toContain('The Stampede manual')
  expect((await get('/manual/..%2findex.html')).status).toBe(404)
  started.child.kill('SIGINT')
  expect((await started.ended).code).toBe(0)
})
