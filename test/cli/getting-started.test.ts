import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { runCli, startCli, summaryOf, type Started } from '../support/cli.ts'
import { startCodeCluster, type CodeCluster } from '../support/code-cluster.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'
import { freePort } from '../support/ports.ts'
import { expectAddsUp } from './ledger.ts'

function blocksOf(page: string): { language: string; code: string }[] {
  const text = readFileSync(new URL(`../../docs/guide/${page}.md`, import.meta.url), 'utf8')
  return [...text.matchAll(/^```(\w+)\n([^]*?)^```/gm)].map(([, language = '', code = '']) => ({ language, code }))
}

const TUTORIAL = ['first-test', 'several-machines'].flatMap(blocksOf)

/** What the commands that keep running print when they are ready. */
const READY: Record<string, RegExp> = { 'demo-server': /Demo target/, serve: /Console/ }

/** Follows the page on loopback, with free ports, runs of half a second, and a limit that a busy machine meets. */
class Reader {
  /** Exit code, completed and failed iterations, and number of nodes of each run. */
  readonly runs: unknown[] = []
  readonly folder = temporaryFolder()
  readonly #started: Started[] = []
  #cluster?: CodeCluster

  async follow(language: string, written: string, shopPort: number): Promise<void> {
    const code = written
      .replace('demo-server', 'demo-server --port 7411')
      .replace('--open', '--port 0')
      .replaceAll('7411', String(shopPort))
      .replaceAll('10.0.0.5', '127.0.0.1')
      .replace('10s', '0.5s')
      .replace('500ms', '30s')
    if (language === 'csv') writeFileSync(this.file('users.csv'), code)
    else if (language === 'yaml')
      (code.startsWith('name:') ? writeFileSync : appendFileSync)(this.file('shop.yaml'), code)
    else if (code.startsWith('sudo')) await this.#addHost()
    else await this.#stampede(code.trim().replaceAll('"', '').split(' ').slice(1))
  }

  file(name: string): string {
    return join(this.folder.path, name)
  }

  async stop(): Promise<void> {
    for (const { child } of this.#started) child.kill('SIGKILL')
    await Promise.all(this.#started.splice(0).map(({ ended }) => ended))
  }

  /** Stands in for the commands that need root and systemd. `npm run test:team` executes those. */
  async #addHost(): Promise<void> {
    if (this.#cluster !== undefined) return
    await this.stop()
    rmSync(this.file('report.html'))
    const cluster = (this.#cluster = await startCodeCluster())
    onTestFinished(() => cluster.stop())
    await cluster.addWorker('host')
  }

  async #stampede(args: string[]): Promise<void> {
    const command = args[0]!
    const options = { cwd: this.folder.path, dataDir: this.file(command === 'cluster' ? 'run' : command) }
    if (command === 'cluster') expect((await runCli(args, { ...options, input: this.#cluster!.code })).code).toBe(0)
    else if (command === 'run') {
      const ended = await runCommand([...args, '--json'], options)
      const summary = summaryOf(ended)
      const { ledger, nodes } = summary
      expectAddsUp(summary)
      // One machine makes up for a stall. A node of a cluster skips what was due, and the run is not trustworthy.
      const skipped = this.#cluster === undefined ? 0 : ledger.lost
      const code = skipped > 0 && ended.code === 98 ? 0 : ended.code
      this.runs.push([code, ledger.completed + skipped, ledger.failed, nodes.length])
    } else {
      const started = startCli(args, options)
      this.#started.push(started)
      await started.waitForOutput(READY[command]!)
    }
  }
}

test('the files and commands of the tutorial lead to a report from two nodes', { timeout: 180_000 }, async () => {
  const reader = new Reader()
  onTestFinished(async () => {
    await reader.stop()
    reader.folder.remove()
  })
  const port = await freePort()
  for (const { language, code } of TUTORIAL) await reader.follow(language, code, port)
  expect(reader.runs).toEqual([
    [0, 25, 0, 1],
    [0, 10, 0, 1],
    [0, 10, 0, 1],
    [99, 10, 0, 1],
    [0, 10, 0, 1],
    [0, 10, 0, 2],
  ])
  const report = readFileSync(reader.file('report.html'), 'utf8')
  expect(report).toContain('/shop/orders')
  expect(report).not.toContain('grace-pass')
})

test('the Chinese page has the same files and commands', () => {
  expect(blocksOf('first-test.zh-CN')).toEqual(TUTORIAL)
})
