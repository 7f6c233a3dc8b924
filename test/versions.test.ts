import { spawnSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import manifest from '../package.json' with { type: 'json' }
import { root } from '../scripts/process.mjs'

const REQUIRED = manifest.engines.node.slice('>='.length)

/** What users read and run. The other pages of `internals` and the changelog also name what was measured or released. */
const FILES = globSync(
  [
    '{README*.md,CONTRIBUTING.md,action.yml}',
    '.github/**/*.yml',
    'docs/{guide,reference}/*.md',
    'docs/internals/releasing.md',
    'deploy/{Containerfile,**/*.{yml,yaml}}',
    'examples/ci/*',
  ],
  { cwd: root },
)

function found(pattern) {
  return FILES.flatMap((file) =>
    [...readFileSync(join(root, file), 'utf8').matchAll(pattern)].map((one) => [file, one]),
  )
}

test('every file names the Node of package.json', () => {
  const named = found(/(?:Node(?:\.js)?(?: ≥)? |node:|node-version: |node: \[?'|version\('v)(\d\d)\b/g)
  expect(named.length).toBeGreaterThan(20)
  expect(named.filter(([, [, major]]) => major !== REQUIRED).map(([file, [text]]) => `${file}: ${text}`)).toEqual([])
  expect(manifest.devDependencies['@types/node'].split('.')[0]).toBe(REQUIRED)
})

test.each(['scripts/up.mjs', 'out/main/cli.js', 'out/main/kit.js'])('%s refuses an older Node in one line', (file) => {
  const older = `${REQUIRED - 1}.9.0`
  const pretend = `data:text/javascript,Object.defineProperty(process.versions, 'node', { value: '${older}' })`
  const { status, stdout, stderr } = spawnSync(process.execPath, ['--import', pretend, file, 'build'], {
    cwd: root,
    encoding: 'utf8',
  })
  expect([status, stdout, stderr.replace('[stampede] ', '')]).toEqual([
    3,
    '',
    `Stampede needs Node ${REQUIRED} or newer, but this is Node ${older}.\n`,
  ])
})

test("no command can fetch the registry's package of our name, which is another project", () => {
  const fetching =
    /\b(?:npx|bunx|dlx|npm (?:exec|x|install|i|add)|(?:pnpm|yarn) add)(?: -\S*)* stampede(?:@\S+)?(?![\w./-])/g
  expect(found(fetching).map(([file, [text]]) => `${file}: ${text}`)).toEqual([])
})
