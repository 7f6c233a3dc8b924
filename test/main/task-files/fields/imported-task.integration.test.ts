import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { afterAll, describe, expect, it, vi } from 'vitest'
import { prepareRun } from '../../../../src/main/task-files/prepare-run.ts'
import { importedFrom, importWithFiles, withDataPaths } from '../../../../src/main/task-files/sources/imported.ts'
import { NO_FLAGS } from '../../../../src/main/task-files/sources/run-flags.ts'
import { readTarget } from '../../../../src/main/task-files/sources/task-source.ts'
import { emptyForm, importInto, specInput } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { taskYaml } from '../../../../src/shared/task-text/task-yaml.ts'
import { entries } from '../../../support/entries.ts'
import { temporaryFolder } from '../../../support/folder.ts'
import { prepared } from '../../../support/prepared.ts'
import { element, group, http, plan } from '../../imports/jmeter/plan-text.ts'
import { item, pairs } from '../../imports/postman/collections.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

function written(name: string, content: string | object): string {
  writeFileSync(join(folder.path, name), typeof content === 'string' ? content : JSON.stringify(content))
  return join(folder.path, name)
}

async function run(path: string, given: object = {}) {
  const flags = { ...NO_FLAGS, ...given }
  const { spec, warnings } = await prepareRun(await readTarget(path, flags), { process: entries.process, flags })
  return { spec, warnings: warnings.map(({ path, message, changesResult }) => [path, message, changesResult]) }
}

async function saved(path: string): Promise<string> {
  const { spec } = await importedFrom(readFileSync(path, 'utf8'), path, {})
  return written(`${basename(path)}.yaml`, taskYaml(withDataPaths(spec, path, folder.path)))
}

const base = 'http://shop.test'
const hawk = { auth: { type: 'hawk' } }
const PEERS = join(import.meta.dirname, '../../../peers')
const COLLECTIONS = [
  ...readdirSync(join(PEERS, 'postman/files')).map((name) => join(PEERS, 'postman/files', name)),
  written('warned.json', { variable: pairs({ base }), item: [item('/a', {}, hawk), item('/b')] }),
  written('insomnia.json', {
    type: 'collection.insomnia.rest/5.0',
    collection: [{ url: `${base}/{% mine %}` }, { url: base }],
  }),
]
const PLANS = [
  written(
    'plan.jmx',
    plan(
      {},
      group(
        { users: 2, loops: 2 },
        http('a', 'GET /a'),
        element('JSR223Sampler', 'b', { script: 'new File("a").delete()' }),
      ),
    ),
  ),
  written('script.json', {
    config: { target: base, phases: [{ duration: 1, arrivalRate: 1 }], other: 1 },
    scenarios: [{ flow: [{ get: { url: '/' } }] }],
  }),
]

describe.each([...COLLECTIONS, ...PLANS].map((path) => [basename(path), path]))('%s', (_, path) => {
  it('runs like the file when it is saved, with its warnings', async () => {
    const task = await saved(path)
    for (const flags of COLLECTIONS.includes(path) ? [{}, { users: '2', requests: '4' }] : [{}])
      expect(await run(task, flags)).toEqual(await run(path, flags))
  })

  it('runs like the file when the editor has stored it', async () => {
    const form = emptyForm()
    importInto(form, await importWithFiles({ format: 'auto', text: readFileSync(path, 'utf8') }, path), true)
    const { spec, warnings } = await prepared(specInput(form) as object)
    const ofFile = await run(path)
    expect({ ...spec, thresholds: [] }).toEqual({ ...ofFile.spec, thresholds: [] })
    expect(warnings.map(({ path, message, changesResult }) => [path, message, changesResult])).toEqual(ofFile.warnings)
  })
})

it('the users of a saved collection keep their cookies, and nodes get no record of the import', async () => {
  const { spec, warnings } = await run(await saved(join(folder.path, 'warned.json')), { users: '2' })
  expect([spec.cookies, spec.load.rate, spec.imported]).toEqual(['user', undefined, undefined])
  expect(warnings).toEqual([['/a: hawk', expect.stringContaining('not supported'), true]])
})

describe('an empty variable', () => {
  const auth = { type: 'bearer', bearer: pairs({ token: '{{shopToken}}' }) }
  const path = written('empty.json', { variable: pairs({ base, shopToken: '' }), auth, item: [item('/a'), item('/b')] })

  it.each([false, true])('is no token, unless the environment has a value; saved: %s', async (isSaved) => {
    const file = isSaved ? await saved(path) : path
    const without = await run(file)
    expect([without.spec.auth, without.warnings]).toEqual([
      undefined,
      [['{{shopToken}}', expect.stringContaining('is empty'), true]],
    ])
    const given = { spec: { auth: { token: '{{env.shopToken}}' }, env: { shopToken: 't1' } }, warnings: [] }
    expect(await run(file, { env: ['shopToken=t1'] })).toMatchObject(given)
    vi.stubEnv('shopToken', 't1')
    expect(await run(file).finally(() => vi.unstubAllEnvs())).toMatchObject(given)
  })
})
