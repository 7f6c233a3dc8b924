import { writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { runCli } from '../support/cli.ts'
import { CONVERTED_LOG, writeConvertedScript } from '../support/converted-script.ts'
import { temporaryFolder } from '../support/folder.ts'
import { holdRefusingPort } from '../support/refusing-port.ts'

const RANDOM = Object.keys(
  createRequire(import.meta.url)('postman-collection/lib/superstring/dynamic-variables.js') as object,
)

/** An expression for each package that the build puts into a file of its own, and its value. */
const USES: Record<string, unknown> = {
  "new (require('ajv'))().validate({ type: 'string' }, 1)": false,
  "CryptoJS.enc.Utf8.parse('a').toString()": '61',
  '_.VERSION[0]': '3',
  "require('moment').utc(0).format('YYYY')": '1970',
  "tv4.validate(1, { type: 'number' })": true,
  "xml2Json('<a>b</a>').a": 'b',
  "new sdk.Version('1.2.3').minor": 2,
  "response('text/plain; charset=koi8-r').text()": 'а',
  "response('image/png').contentInfo().fileName": 'response.png',
  [`${JSON.stringify(RANDOM)}.filter((name) => /^$|^{{/.test(pm.variables.replaceIn('{{' + name + '}}')))`]: [],
}

test('the libraries that the built command loads at their first use work in the restricted process', async () => {
  const [folder, target] = [temporaryFolder(), await holdRefusingPort()]
  onTestFinished(() => target.release().then(() => folder.remove()))
  const before = `const sdk = require('postman-collection')
    const response = (value) => new sdk.Response({ code: 200, header: [{ key: 'Content-Type', value }], stream: Buffer.of(0xc1) })
    console.log(JSON.stringify([${Object.keys(USES).join(', ')}]))`
  const task = join(folder.path, 'task.json')
  writeFileSync(
    task,
    JSON.stringify({ load: { connections: 1, requests: 1 }, steps: [{ request: { url: target.url }, before }] }),
  )
  const { stderr } = await runCli(['run', task], { dataDir: folder.path })
  expect(stderr).toContain(JSON.stringify(Object.values(USES)))
})

test('the built command runs a script with an enum, a namespace and parameter properties', async () => {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const ended = await runCli(['run', writeConvertedScript(folder.path)], { dataDir: folder.path })
  expect(ended).toMatchObject({ code: 0, stderr: expect.stringContaining(CONVERTED_LOG) })
})
