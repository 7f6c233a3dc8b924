import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { scriptProject } from '../../support/script-project.ts'

test('a script gets the variables of its user however it reads them, and unused ones are not stored', async () => {
  const { run, paths, dataDir } = await scriptProject({
    'setting.js':
      'export const setting = (name, otherwise) => __ENV[name] || otherwise\nexport const all = { ...__ENV }',
    'a.js': `import { visit } from './visit.js'
      import { all, setting } from './setting.js'
      const first = setting('OF_' + 'INIT')
      export const setup = () => visit(setting('OF_' + 'SETUP'))
      export default () => {
        visit([setting('STAGE', 'production'), first, setting('OF_' + __VU), all['OF_' + 'COPY']].join('/'))
        console.log('key', setting('API_' + 'KEY'))
      }`,
  })
  const env = {
    STAGE: 'test',
    OF_INIT: 'a',
    OF_SETUP: 'b',
    OF_1: 'c',
    OF_COPY: 'd',
    API_KEY: 'never-shown',
    UNUSED: 'never-stored',
  }
  const { stderr } = await run(['a.js'], env)
  expect(paths, stderr).toEqual(['/b', '/test/a/c/d'])
  expect(stderr).toContain('key')
  expect(stderr).not.toContain('never-shown')
  const stored = readdirSync(dataDir)
    .filter((name) => /\.db(-wal)?$/.test(name))
    .map((name) => readFileSync(join(dataDir, name), 'latin1'))
    .join('')
  expect(['"STAGE":', '"OF_INIT":', 'UNUSED', 'never-'].filter((text) => stored.includes(text))).toEqual([
    '"STAGE":',
    '"OF_INIT":',
  ])
})

test('a script reads and writes in its project, and a refused read is reported although it is caught', async () => {
  const { run, paths, folder } = await scriptProject({
    'settings.json': '{ "stage": "test" }',
    'suite/a.js': `import { visit } from '../visit.js'
      const optional = (path) => { try { return JSON.parse(open(path)) } catch { return {} } }
      const { stage } = { ...optional('../settings.json'), ...optional('./absent.json'), ...optional('../../far.json') }
      try { require('../../far.js') } catch {}
      export default () => visit(stage)
      export const handleSummary = () => ({ '../result.json': '{}' })
      // ${'Large sources are stored separately. '.repeat(2000)}`,
  })
  const { stderr } = await run(['a.js'], {}, 'suite')
  expect(paths, stderr).toEqual(['/test'])
  expect(readFileSync(join(folder, 'result.json'), 'utf8')).toBe('{}')
  expect(stderr).toContain("warning: open(): ../../far.json is outside of the script's project")
  expect(stderr).toContain('warning: require(): ../../far.js is outside')
  expect(stderr).not.toContain('absent.json')
})
