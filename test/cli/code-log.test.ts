import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { runCommand } from '../support/command.ts'
import { temporaryFolder } from '../support/folder.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

function stampede(command: string, name: string, content: string | object, ...flags: string[]) {
  writeFileSync(join(folder.path, name), typeof content === 'string' ? content : JSON.stringify(content))
  return runCommand([command, name, ...flags], { dataDir: folder.path, cwd: folder.path })
}

test('under load, each line of code is printed or counted, and only the printed ones are formatted', async () => {
  const { url } = await serve()
  const after = `let made = 0
    for (let i = 0; i < 5000; i++) console.log('%s', { toString: () => 'ROW' + ++made })
    console.warn('made ' + made)`
  const task = { load: { users: 1, iterationsPerUser: 1 }, steps: [{ request: { url }, after }] }
  const { stderr } = await stampede('run', 'rows.json', task)
  const printed = stderr.match(/^ROW\d+$/gm)!.length
  const leftOut = [...stderr.matchAll(/Lines left out: (\d+)\./g)].reduce((sum, [, count]) => sum + Number(count), 0)
  expect([printed + leftOut, leftOut > 0]).toEqual([5000, true])
  expect(stderr).toContain(`warn: made ${printed}\n`)

  expect((await stampede('run', 'rows.json', task, '--verbose')).stderr.match(/^ROW\d+$/gm)).toHaveLength(5000)
  await stampede('run', 'rows.json', task, '--console-output', 'rows.log')
  expect(readFileSync(join(folder.path, 'rows.log'), 'utf8').match(/ROW/g)).toHaveLength(5000)
})

const load = { users: 1, iterationsPerUser: 1 }
const CODE = `const text = pm.response.text()
  console.log(text); pm.test(text, () => pm.expect(text).to.equal('')); throw new Error(text)`
const SCRIPT = `import http from 'k6/http'
  import { check } from 'k6'
  function visit() { const { body } = http.get('URL'); console.log(body); check(0, { [body]: false }); throw new Error(body) }`

test.each<[string, string, (url: string) => string | object]>([
  ['code', 'a.json', (url) => ({ load, steps: [{ request: { url }, after: CODE }] })],
  [
    'a setup',
    'b.json',
    (url) => ({ load, steps: [{ once: 'setup', request: { url }, after: CODE }, { request: { url } }] }),
  ],
  ['a script', 'c.js', (url) => `${SCRIPT.replace('URL', url)}\nexport default visit`],
  ['setup()', 'd.js', (url) => `${SCRIPT.replace('URL', url)}\nexport const setup = visit; export default () => {}`],
])('control characters that %s takes from a response do not reach the terminal', async (_, name, content) => {
  const { url } = await serve('MARK\x1b]0;title\x07\x1b[2J\u009b2J\rover\b')
  for (const command of ['run', 'try']) {
    const { stdout, stderr } = await stampede(command, name, content(url))
    expect(stdout + stderr).toContain('MARK')
    expect(stdout + stderr).not.toMatch(/(?![\n\t])\p{Cc}/u)
  }
})

test('colours that a script logs are dropped, and leave no trace', async () => {
  const script = String.raw`export default () => console.log('\x1b[1;31mred\x1b[m and \x1b[38:5:2mgreen\x1b[0m')`
  expect((await stampede('run', 'colours.js', script)).stderr).toMatch(/^red and green$/m)
})
