import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest'
import { importedFrom } from '../../../../src/main/task-files/sources/imported.ts'
import { taskYaml } from '../../../../src/shared/task-text/task-yaml.ts'
import { writeFiles } from '../../../peers/programs.ts'
import { serve } from '../../../support/answering-server.ts'
import { bruFiles, bruRequest } from '../../../support/bruno-collections.ts'
import { preparedFile, runPrepared } from '../../../support/collection-run.ts'
import { temporaryFolder } from '../../../support/folder.ts'
import { withExecutedScripts } from '../../../support/postman-collections.ts'
import { environment, item, pairs } from '../../imports/postman/collections.ts'

/** Does what the refusals and warnings of collections advise. */

const folder = temporaryFolder()
afterAll(() => folder.remove())
afterEach(() => void vi.unstubAllEnvs())

type Files = (base: string) => Record<string, string>
let count = 0

async function collection(files: Files) {
  const { url, seen } = await serve()
  const [base, place] = [url.slice(0, -1), join(folder.path, String(++count))]
  const written = files(base)
  writeFiles(place, written)
  const path = 'bruno.json' in written ? place : join(place, Object.keys(written)[0])
  const send = async (flags: object = {}, file = path) => {
    const { spec, warnings } = await preparedFile(file, flags)
    await runPrepared(spec)
    return {
      sent: seen.splice(0).map((one) => `${one.path} ${one.body}`.trim()),
      warnings: warnings.filter((one) => !/^--env: The environment local|^--users/.test(one)),
    }
  }
  const advice = (): Promise<string> =>
    preparedFile(path).then(
      ({ warnings }) => warnings.join(' '),
      (error) => `refused: ${error.hint}`,
    )
  const saved = async (): Promise<string> => {
    const { spec } = await importedFrom(path === place ? '' : readFileSync(path, 'utf8'), path, {})
    writeFiles(folder.path, { [`${count}.yaml`]: taskYaml(spec) })
    return `${place}.yaml`
  }
  return { base, place, send, advice, saved }
}

const postman =
  (raw: string, values = {}): Files =>
  (base) => ({
    'c.json': JSON.stringify({
      info: { name: 'c' },
      variable: pairs({ base, ...values }),
      item: [item('/a', {}, { method: 'POST', body: { mode: 'raw', raw } })],
    }),
  })
const executed =
  (files: Files): Files =>
  (base) => ({ 'c.json': withExecutedScripts(files(base)['c.json']) })
const bruno = (raw: string): Files => bruFiles({ a: bruRequest('post /a body: text', { 'body:text': raw }) })
const insomnia =
  (text: string): Files =>
  (base) => ({
    'c.json': JSON.stringify({
      type: 'collection.insomnia.rest/5.0',
      collection: [{ url: `${base}/a`, method: 'POST', body: { text } }],
    }),
  })
const withScript =
  (files: Files): Files =>
  (base) => ({
    'c.json': files(base)['c.json'].replace('"method"', '"scripts":{"preRequest":"for (;false;);"},"method"'),
  })
const http =
  (text: string): Files =>
  (base) => ({ 'c.http': `POST ${base}/a HTTP/1.1\n\n${text}` })

describe.each<[string, Files, isRefused: boolean]>([
  ['an empty secret', postman('{{api-key}}', { 'api-key': '' }), false],
  ['an empty secret, executed', executed(postman('{{api-key}}', { 'api-key': '' })), false],
  ['a variable of the machine', bruno('{{process.env.SHOP_REGION}}'), false],
  ['a secret', postman('{{api-key}}'), false],
  ['a secret, executed', executed(postman('{{api-key}}')), false],
  ['a password', postman('{{my-password}}'), true],
  ['a password, executed', executed(postman('{{my-password}}')), true],
  ['a secret with the name of a system variable', executed(postman('{{pwd}}')), true],
  ['a secret of Bruno', bruno('{{api-key}}'), false],
  ['a password of Bruno', bruno('{{my-password}}'), true],
  ['a variable of Insomnia', insomnia('{{ _.shop.id }}'), true],
  ['a variable of Insomnia, executed', withScript(insomnia('{{ _.shop.id }}')), true],
  ['a variable of an .http file', http('{{shop-id}}'), true],
])('%s without a value', (_, files, isRefused) => {
  it('gets it with the flag that is named, also as a saved task', async () => {
    const { send, advice, saved } = await collection(files)
    const text = await advice()
    expect(text.startsWith('refused')).toBe(isRefused)
    const env = [`${/--env (\w+)=VALUE/.exec(text)![1]}=x`]
    expect(await send({ env })).toEqual({ sent: ['/a x'], warnings: [] })
    expect(await send({ env }, await saved())).toEqual({ sent: ['/a x'], warnings: [] })
  })
})

it.each([postman('{{1}} {{First Name}}'), executed(postman('{{1}} {{First Name}}')), bruno('{{1}} {{First Name}}')])(
  'a placeholder is sent as written, or gets a value by its own name (%#)',
  async (files) => {
    const { send, saved } = await collection(files)
    expect(await send({ env: ['1=x', 'First Name=y'] })).toEqual({ sent: ['/a x y'], warnings: [] })
    const asWritten = { sent: ['/a {{1}} {{First Name}}'], warnings: [] }
    expect([await send(), await send({}, await saved())]).toEqual([asWritten, asWritten])
  },
)

it.each([postman('{{api-key}}'), executed(postman('{{api-key}}')), bruno('{{api-key}}')])(
  'a secret is sent as written, unless the machine has it (%#)',
  async (files) => {
    const { send, saved } = await collection(files)
    const asWritten = { sent: ['/a {{api-key}}'], warnings: [expect.stringMatching(/^\{\{api-key\}\}: This secret/)] }
    expect([await send(), await send({}, await saved())]).toEqual([asWritten, asWritten])
    vi.stubEnv('api_key', 'x')
    expect(await send()).toEqual({ sent: ['/a x'], warnings: [] })
  },
)

it.each([postman('{{my-password}}'), executed(postman('{{my-password}}')), bruno('{{my-password}}')])(
  'the name of a password is sent as written with the flag that is named (%#)',
  async (files) => {
    const { send, advice } = await collection(files)
    const [, pair] = /as written: --env "?([^"]+)/.exec(await advice())!
    expect(await send({ env: [pair] })).toEqual({ sent: ['/a {{my-password}}'], warnings: [] })
  },
)

describe('a server without a value', () => {
  const open: Files = () => ({ 'c.json': JSON.stringify({ info: { name: 'c' }, item: [item('/a')] }) })

  it.each([open, executed(open)])('comes from --server or an environment (%#)', async (files) => {
    const { base, place, send, advice } = await collection(files)
    expect(await advice()).toMatch(/^refused.*--server URL.*--env FILE/)
    writeFiles(place, { 'e.json': environment({ base }) })
    for (const flags of [{ server: base }, { env: [join(place, 'e.json')] }])
      expect(await send(flags)).toEqual({ sent: ['/a'], warnings: [] })
  })

  it('comes from one of the environments that are named', async () => {
    const { send, advice } = await collection((base) => ({
      ...bruno('b')(base),
      'environments/other.bru': 'vars {\n}\n',
    }))
    expect(await advice()).toMatch(/^refused.*--env local/)
    expect(await send({ env: ['local'] })).toEqual({ sent: ['/a b'], warnings: [] })
  })

  it('comes from the machine, or from the flag that is named, and an import does not save it', async () => {
    const { base, send, advice, saved } = await collection(() => bruno('b')('{{process.env.SHOP_URL}}'))
    expect(await advice()).toMatch(/^refused.*--env SHOP_URL=VALUE/)
    expect(await send({ env: [`SHOP_URL=${base}`] })).toEqual({ sent: ['/a b'], warnings: [] })
    vi.stubEnv('SHOP_URL', base)
    expect(await send()).toEqual({ sent: ['/a b'], warnings: [] })
    expect(readFileSync(await saved(), 'utf8')).not.toContain(base)
  })
})

it('a column gives a value that is missing', async () => {
  const { place, send, advice } = await collection(postman('{{password}}'))
  expect(await advice()).toMatch(/^refused.*--csv FILE/)
  writeFiles(place, { 'rows.csv': 'password\nx\n' })
  expect(await send({ csv: [join(place, 'rows.csv')] })).toEqual({ sent: ['/a x'], warnings: [] })
})
