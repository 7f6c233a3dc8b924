import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { readGivenScript } from '../../../../src/main/script/load/given-script.ts'
import { compileSpec } from '../../../../src/main/script/load/compile-spec.ts'

const read = (modules: Record<string, string>, files: Record<string, string> = {}) =>
  readGivenScript({ file: 'a.js', modules, files })

const base64 = (text: string): string => Buffer.from(text).toString('base64')

test('a given script finds its modules and files by name, and keeps those that it does not use', async () => {
  const modules = {
    'a.js': `import { vus } from './lib/vus.js'
import limits from '../limits.json'
export const options = { vus, tags: { user: JSON.parse(open('data/users.json'))[0] }, iterations: limits.n }
export default () => {}`,
    'vus.js': 'export const vus = 3',
  }
  const given = await read(modules, {
    'users.json': base64('["ann"]'),
    'limits.json': base64('{"n":9}'),
    'later.csv': base64('a,b'),
  })
  expect(given.exports).toEqual({
    options: { vus: 3, tags: { user: 'ann' }, iterations: 9 },
    functions: ['default'],
    metrics: [],
  })
  expect(Object.keys(given.script.modules)).toEqual(['a.js', 'lib/vus.js', '../limits.json'])
  expect(Object.keys(given.script.files!).sort()).toEqual(['../limits.json', 'data/users.json', 'later.csv'])
  expect(compileSpec(given.script).modules).toHaveLength(3)
  // Reading it again changes nothing.
  expect((await readGivenScript(given.script)).script).toEqual(given.script)
})

test('a given script can read no file of the machine, and the error names the missing one', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'stampede-given-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'own.js')
  writeFileSync(path, 'export const here = 1')
  const missing = { message: expect.stringContaining(`The file ${path} is missing. Drop it together with the script`) }

  await expect(read({ 'a.js': `\nimport { here } from '${path}'` })).rejects.toMatchObject({
    code: 'bad-input',
    problems: [{ path: 'a.js:2', ...missing }],
  })
  await expect(read({ 'a.js': `\n\nopen('${path}')` })).rejects.toMatchObject({
    code: 'script-failed',
    problems: [{ path: 'a.js:3', ...missing, messages: { message: { key: 'script.notGiven' } } }],
  })
  await expect(read({ 'a.js': "import x from 'https://modules.invalid/x.js'" })).rejects.toMatchObject({
    problems: [
      { path: 'a.js:1', message: expect.stringContaining('The file https://modules.invalid/x.js is missing') },
    ],
  })
})

test('the error for a missing file names all others that the script imports or opens', async () => {
  const script = `import http from 'k6/http'
import { add } from './lib/cart.js'
// import './old.js'
import { uuidv4 } from 'https://jslib.k6.io/k6-utils/1.4.0/index.js'
import { given } from './given.js'
const users = open('users.csv')`
  const problems = await read({ 'a.js': script, 'given.js': "export const given = open('./b.txt')" }).catch(
    (error) => error.problems,
  )
  expect(problems.map(({ path, message }: Record<string, string>) => [path, /file (\S+)/.exec(message!)![1]])).toEqual([
    ['a.js:2', 'lib/cart.js'],
    ['a.js:6', 'users.csv'],
    ['given.js:1', 'b.txt'],
  ])
})
