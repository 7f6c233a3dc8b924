// The commands of the guide's page on language models, against the real server of llama.cpp. All counts must equal its own.
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../../../scripts/process.mjs'
import { EXAMPLE_SERVER } from '../../../src/shared/examples.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { freePort } from '../../support/ports.ts'
import { until } from '../../support/until.ts'
import { installProgram, runIn, STAMPEDE, type Case, type Cases } from '../programs.ts'
import { ask, startProgram } from '../streams/program.ts'
import { writeTinyModel } from './tiny-model.ts'

const GUIDE = readFileSync(join(root, 'docs', 'guide', 'test-a-language-model.md'), 'utf8')
const GUIDE_SERVER = 'http://localhost:8000'

interface Counts {
  requests: number
  /** Without those from the cache. */
  promptTokens: number
  tokens: number
}

interface Llama {
  url: string
  /** Executes the command of the guide that begins with these words, and returns its output. */
  guide(start: string, ...flags: string[]): Promise<string>
  /** Waits until the server has logged all requests, and compares. */
  hasCounted(ours: Counts): Promise<string>
}

function withLlama(flags: string[], compare: (llama: Llama, folder: string) => Promise<string>): Case {
  return async (folder) => {
    const [model, log, port] = [join(folder, 'tiny.gguf'), join(folder, 'llama.log'), await freePort()]
    const url = `http://127.0.0.1:${port}`
    writeTinyModel(model)
    const server = await startProgram({
      command: installProgram('llama-server', ['llama.cpp=*=cpu*']),
      args: ['-m', model, '--port', String(port), '--log-file', log, ...flags].concat(
        '--host 127.0.0.1 --offline --metrics --threads 1 --poll 0 --parallel 2 --ctx-size 4096'.split(' '),
      ),
      port,
      ready: () => until('the model', () => ask(`${url}/health`)),
    })
    try {
      const guide: Llama['guide'] = (start, ...more) => runFromGuide(folder, url, start, more)
      return await compare({ url, guide, hasCounted: (ours) => hasCounted(url, log, ours) }, folder)
    } finally {
      await server.stop()
    }
  }
}

async function runFromGuide(folder: string, url: string, start: string, flags: string[]): Promise<string> {
  const line = GUIDE.split('\n').find((one) => one.startsWith(`stampede ${start}`))!
  const words = line.replaceAll(GUIDE_SERVER, url).match(/"[^"]*"|\S+/g)!
  const args = words.slice(1).map((word) => word.replaceAll('"', ''))
  const { code, output } = await runIn(folder, [...STAMPEDE.slice(0, 2), ...args, ...flags])
  assert.equal(code, 0, output)
  return output
}

async function hasCounted(url: string, log: string, ours: Counts): Promise<string> {
  await until('the counts of the server', async () => {
    const metrics = await ask(`${url}/metrics`)
    const counter = (name: string): number => Number(new RegExp(`^llamacpp:${name}_total (.*)`, 'm').exec(metrics)![1])
    // It has no counter of requests.
    const requests = readFileSync(log, 'utf8').match(/stop processing/g)?.length
    assert.deepEqual(ours, { requests, promptTokens: counter('prompt_tokens'), tokens: counter('tokens_predicted') })
    return true
  })
  return `${ours.requests} requests, ${ours.promptTokens} prompt tokens and ${ours.tokens} answer tokens`
}

const resultIn = (folder: string) => JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8'))

export const cases: Cases = {
  // The total of a sweep includes cached tokens, which the server's counter leaves out.
  sweep: withLlama(['--no-cache-prompt'], async (llama, folder) => {
    const output = await llama.guide('sweep', '--hold', '3s', '-o', 'result.json')
    assert.match(output.replace(/\s+/g, ' '), /The target bears .* with a first token within 1 s/)
    return llama.hasCounted(resultIn(folder).total)
  }),

  search: withLlama([], async (llama, folder) => {
    await llama.guide('capacity', '--hold', '3s', '-o', 'result.json')
    const result = JSON.stringify(resultIn(folder))
    for (const signal of ['model.running', 'model.waiting', 'model.tokens', 'model.prompt_tokens'])
      assert.ok(result.includes(`"${signal}"`), `The monitor has no ${signal}.`)
    return 'the monitor reads its queue and its tokens'
  }),

  conversations: withLlama([], async (llama, folder) => {
    await llama.guide('init --example chat')
    const file = join(folder, 'chat.yaml')
    writeFileSync(file, readFileSync(file, 'utf8').replace(EXAMPLE_SERVER, llama.url))
    await llama.guide('run chat.yaml', '-d', '5s', '-l', 'errors<1%', '--allow-saturated', '-o', 'result.json')
    const { requests, stream }: Summary = resultIn(folder)
    const { promptTokens = 0, cachedTokens = 0, tokens = 0, promptLength } = stream!
    assert.ok(cachedTokens > 0, 'The shared beginning was not found in the cache.')
    // The system prompt, three questions of at least 20 words, and two answers.
    assert.ok(promptLength!.max >= 200 + 3 * 20 + 2 * 32, 'The conversations did not grow.')
    return llama.hasCounted({ requests: requests.sent, promptTokens: promptTokens - cachedTokens, tokens })
  }),
}
