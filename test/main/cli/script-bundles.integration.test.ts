import { describe, expect, test } from 'vitest'
import { scriptProject } from '../../support/script-project.ts'

const VISIT = `import { visit } from './visit.js'\n`
const BROWSER = `${VISIT}import { browser } from 'k6/browser'
  export async function ui() { await browser.newPage() }
  export default () => visit('api')\n`

async function run(script: string, ...flags: string[]) {
  const project = await scriptProject({ 'a.js': script })
  const { code, stdout, stderr } = await project.run(['a.js', ...flags])
  return { code, output: (stdout + stderr).replace(/\s+/g, ' '), paths: project.paths }
}

test('a missed wait aborts the run, although the script catches the error', async () => {
  const { code, output, paths } = await run(`${VISIT}export default function () {
    try { JSON.stringify({ toJSON: () => visit('first') }); visit('second') } catch {} }`)
  expect(code).toBe(108)
  expect(output).toContain('visit.js:2: Before this line, a request or pause was started where Stampede cannot wait')
  expect(paths).not.toContain('/second')
})

describe('a script that imports k6/browser', () => {
  const options = `export const options = { scenarios: { api: { executor: 'shared-iterations' },
    ui: { executor: 'shared-iterations', exec: 'ui', options: { browser: { type: 'chromium' } } } } }`

  test('runs if it does not use the browser', async () => {
    expect(await run(BROWSER + options, '--scenario', 'api')).toMatchObject({ code: 0, paths: ['/api'] })
  })

  test('is refused before any load if a scenario needs the browser', async () => {
    const output = expect.stringContaining('does not run browser tests')
    expect(await run(BROWSER + options)).toEqual({ code: 2, paths: [], output })
  })

  test('is aborted when it uses the browser', async () => {
    expect(await run(BROWSER.replace(`visit('api')`, 'ui()'))).toMatchObject({ code: 108 })
  })
})
