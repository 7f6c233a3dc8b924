import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { runCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { samplesOf } from './samples.ts'

const SAMPLE_HOST = '127.0.0.1:28080'

/** `sent.json` has what one user sends in two iterations, if the nth answer is `{"id":"idn"}`. */
const CASES = (['7dbc405', '3575751'] as const)
  .map(samplesOf)
  .flatMap(({ release, sample, sampleJson }) =>
    Object.entries(sampleJson<Record<string, string[]>>('code/sent.json')).map(([file, expected]) => ({
      release,
      sample,
      file,
      expected,
    })),
  )

test.each(CASES)('$file of release $release still sends the same requests', async ({ sample, file, expected }) => {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  let answers = 0
  const { url, seen } = await serve(() => `{"id":"id${++answers}"}`)
  for (const name of readdirSync(sample('code'))) {
    const text = readFileSync(sample(`code/${name}`), 'utf8')
    writeFileSync(join(folder.path, name), text.replaceAll(SAMPLE_HOST, new URL(url).host))
  }
  const flags = ['--users', '1', '--iterations', '2', '--json']
  const ended = await runCli(['run', join(folder.path, file), ...flags], { dataDir: join(folder.path, 'data') })
  expect([ended.code, summaryOf(ended).errors]).toEqual([0, []])
  const sent = seen.map(({ method, path, headers, body }) =>
    [method, path, headers['x-token'], headers['x-sign'], body].filter(Boolean).join(' '),
  )
  expect(sent).toEqual(expected)
})
