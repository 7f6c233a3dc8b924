import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { extractAll } from '@electron/asar'
import { COMPILER } from '../../scripts/after-pack.mjs'
import { root } from '../../scripts/process.mjs'
import { shellCommand } from '../../src/shared/shell-command.ts'
import { taskCommand } from '../../src/shared/task/commands/task-command.ts'
import { requireTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import { DIFFICULT_WORDS } from '../support/shell-words.ts'
import { cache } from './debian.ts'
import { install, removeInstallations } from './installer-cases.ts'
import { cmd, drive, execute, expectEnd, folder, hasProcessWith, onDrive, printed, pwsh, write } from './wine.ts'
import type { Cases, Ended } from './wine.ts'

interface Target {
  url: string
  /** Path and body of each request. */
  received: string[]
}

const APP = 'C:\\Program Files\\Stampede'
const product = onDrive(`${APP}\\resources\\app.asar`)

/** Installs the app for all users, once. Node cannot read its archive, so a folder takes the place of that. */
export async function installCommand(): Promise<void> {
  if (existsSync(join(product, 'out'))) return
  await removeInstallations()
  await install('current', '/allusers')
  const archive = join(cache, 'app.asar')
  renameSync(product, archive)
  extractAll(archive, product)
}

export async function startTarget(): Promise<Target> {
  const received: string[] = []
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      received.push(`${decodeURI(request.url!)} ${body}`.trim())
      response.end()
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, received }
}

export function commandCases(target: Target): Cases {
  return { ...readmeCases(target), ...shellCases(target), ...fileCases(target), ...processCases(target) }
}

/** Timing cannot be judged under Wine. */
const ONCE = '-r 5 -n 1 --allow-saturated'
const SHELLS = [
  ['cmd', cmd],
  ['powershell', pwsh],
] as const

function readmeCases({ url, received }: Target): Cases {
  const readme = readFileSync(join(root, 'README.md'), 'utf8').replaceAll(/^npm start --/gm, 'stampede')
  const examples = readme.match(/^stampede .*/gm)!
  const npmInstall = /^npm install .*/m.exec(readme)![0]

  const follow = async (example: string, shell: (line: string) => Promise<Ended>): Promise<void> => {
    const line = example.replaceAll(/https?:\/\/[^/\s"]+/g, url)
    const file = / -o (\S+)/.exec(line)?.[1]
    if (file !== undefined) rmSync(join(folder, file), { force: true })
    const { code, output } = await shell(
      /^stampede (?:run|demo)/.test(line) ? `${line} -r 20 -d 2s --allow-saturated` : line,
    )
    // A busy machine may miss a limit of the response time. One of the demo's random errors is over 1 % of 40 requests.
    const missed = line.startsWith('stampede demo') ? /FAILED.*(p\d\d|error rate was \d(\.5)?%)/ : /FAILED.*p\d\d/
    assert.ok(code === 0 || (code === 99 && missed.test(output)), `exit code ${code}\n${output}`)
    for (const [, threshold] of line.matchAll(/--threshold "(.*?)"/g))
      assert.ok(output.replaceAll(' ', '').includes(threshold!), output)
    if (line.includes(url)) assert.equal(received.length, 40)
    if (file !== undefined) assert.ok(existsSync(join(folder, file)))
  }

  const cases: Cases = {}
  for (const example of examples) cases[`README, cmd: ${example}`] = () => follow(example, cmd)
  for (const line of ['stampede doctor --self-test', 'stampede docs steps/log-out', 'stampede init --example form'])
    cases[`manual, cmd: ${line}`] = () => follow(line, cmd)
  const quoted = examples.find((example) => example.includes('"'))!
  cases[`README, powershell: ${quoted}`] = () => follow(quoted, pwsh)
  cases[`README, cmd: ${npmInstall}`] = async () => {
    // Without the scripts, which would build again.
    execFileSync('npm', ['pkg', 'delete', 'scripts'], { cwd: product })
    execFileSync('npm', ['pack', '--silent', '--pack-destination', folder], { cwd: product })
    const npm = npmInstall.replace('npm', 'node C:\\node\\node_modules\\npm\\bin\\npm-cli.js')
    await expectEnd(cmd(`${npm} --prefix C:\\npm --offline --no-audit --no-update-notifier`), 0)
    // Wine's cmd cannot execute the batch files of npm, so the file that this one names is started directly.
    const entry = /%dp0%(\S+\.js)/.exec(readFileSync(join(drive, 'npm', 'stampede.cmd'), 'utf8'))![1]
    await follow(quoted, (line) => cmd(line.replace('stampede', `node C:\\npm${entry}`)))
  }
  return cases
}

function shellCases({ url, received }: Target): Cases {
  const cases: Cases = {
    'the launcher passes on < and % without quotes, as PowerShell gives them, and returns the exit code': async () => {
      const args = `run ${url}/ ${ONCE} -X POST -b %PATH%<1 --threshold requests>5`.split(' ')
      await expectEnd(execute('wine', ['stampede.exe', ...args]), 99, 'FAILED')
      assert.deepEqual(received, ['/ %PATH%<1'])
    },
    // Wine's cmd drops a % from the arguments of any batch file.
    'stampede.cmd passes on < in double quotes': async () => {
      await expectEnd(cmd(`stampede.cmd run ${url}/ ${ONCE} -X POST -b "p99<200ms"`), 0)
      assert.deepEqual(received, ['/ p99<200ms'])
    },
    'single quotes in cmd get a hint': async () => {
      await expectEnd(cmd(`stampede run ${url}/ ${ONCE} -H 'x-a: b'`), 2, 'Use double quotes')
      await expectEnd(cmd(`stampede run '${url}/' ${ONCE}`), 2, 'Use double quotes')
    },
  }
  for (const [shell, run] of SHELLS) {
    cases[`${shell} passes every quoted word on unchanged`] = async () => {
      write('words.js', 'console.log(JSON.stringify(process.argv.slice(2)))')
      const { output } = await run(shellCommand([['node', 'words.js'], DIFFICULT_WORDS], shell)!)
      assert.equal(output.trim(), JSON.stringify(DIFFICULT_WORDS))
    }
    cases[`a command that was copied for ${shell} sends the request of its task`] = async () => {
      const body = '{"a":"b & c","d":"<5% $x","e":"\\"张三\\""}'
      const request = { method: 'POST', url: `${url}/?a=1&b=2`, body }
      const spec = requireTaskSpec({ load: { rate: 5, requests: 1 }, request, thresholds: ['errors<1%'] })
      await expectEnd(run(taskCommand(spec, shell)!.replace('stampede run', '$& --allow-saturated')), 0)
      assert.deepEqual(received, [`/?a=1&b=2 ${body}`])
    }
  }
  return cases
}

function fileCases({ url, received }: Target): Cases {
  write('data/users.csv', 'name\r\n张三\r\n')
  return {
    'a task reads a data file, and its run is stored and reported': async () => {
      write('task.yaml', `data: { u: { csv: data\\users.csv } }\r\nrequest: { url: '${url}/{{u.name}}' }`)
      await expectEnd(cmd(`stampede run task.yaml --name users ${ONCE}`), 0)
      assert.deepEqual(received, ['/张三'])
      await expectEnd(cmd('stampede report users -o "data\\报告 1.html"'), 0)
      assert.ok(existsSync(join(folder, 'data', '报告 1.html')))
    },
    'a curl command reads a file with a backslash in its path': async () => {
      await expectEnd(cmd(`stampede run --curl "curl ${url}/ -d @data\\users.csv" ${ONCE}`), 0)
      assert.deepEqual(received, ['/ name张三'])
    },
    '{{username}} and {{path}} are not taken from Windows': async () => {
      const info = { name: 'Login', schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' }
      const request = { method: 'POST', url, body: { mode: 'raw', raw: '{{username}} {{path}}' } }
      write('login.json', JSON.stringify({ info, item: [{ name: 'Log in', request }] }))
      await expectEnd(cmd(`stampede run login.json ${ONCE}`), 0)
      await expectEnd(cmd(`stampede run "${url}/{{env.username}}" ${ONCE}`), 2, 'username')
      assert.deepEqual(received, ['/ {{username}} {{path}}'])
    },
    'a TypeScript script imports a module and opens a file': async () => {
      write('base.js', `export const base = '${url}/'`)
      write(
        'script.ts',
        `import http from 'k6/http'
        import { base } from './base.js'
        const rows: string[] = open('./data/users.csv').split('\\r\\n')
        export default function () { http.get(base + rows[1]) }`,
      )
      await expectEnd(cmd(`stampede run .\\script.ts ${ONCE}`), 0)
      assert.deepEqual(received, ['/张三'])
    },
  }
}

function processCases({ url, received }: Target): Cases {
  const script = `import http from 'k6/http'\nexport default function () { http.get('${url}/') }`
  return {
    'a script runs in the root of the drive': async () => {
      write('C:\\get.js', script)
      await expectEnd(cmd(`stampede run - ${ONCE} < get.js`, { cwd: drive }), 0)
      assert.deepEqual(received, ['/'])
    },
    'a script loads the library for the 1 ms timer, as a URL does': async () => {
      write('get.js', script)
      for (const what of [url, 'get.js']) {
        const running = cmd(`stampede run ${what} -r 20 -d 3s --allow-saturated`)
        let isLoaded = false
        const watching = setInterval(() => (isLoaded ||= hasProcessWith('maps', 'koffi.node')), 200)
        await expectEnd(
          running.finally(() => clearInterval(watching)),
          0,
        )
        assert.ok(isLoaded, `not loaded for ${what}`)
      }
    },
    'Ctrl-C stops a run whose output is redirected, and its summary is written': async () => {
      write('get.js', script)
      for (const what of [url, 'get.js']) {
        const stopped = await pressingCtrlC(
          `stampede run ${what} -r 5 -d 5m --allow-saturated`,
          () => received.length > 5,
        )
        assert.equal(stopped.code, 130)
        assert.match(stopped.output, new RegExp(`[Rr]equests\\s+${received.length}\\b`))
        received.length = 0
      }
    },
    'Ctrl-C ends a command that does not wait for it': async () => {
      write('slow.js', `export function setup() {}\nexport default function () {}\nfor (;;);`)
      const hasBegun = (): boolean => hasProcessWith('cmdline', '--permission')
      assert.equal((await pressingCtrlC('stampede run slow.js', hasBegun)).code, 130)
    },
    'an idle console starts no programs': async () => {
      let hasEnded = false
      const serving = execute('wine', ['stampede.exe', 'serve', '--port', '0'], {
        env: { WINEDEBUG: '-all,+process' },
      }).finally(() => (hasEnded = true))
      const isStarting = (): boolean => !hasEnded && !printed().includes('http://')
      while (isStarting()) await setTimeout(200)
      // Long enough for two readings of the memory use.
      await setTimeout(10_000)
      const [output, wasServing] = [printed(), !hasEnded]
      await execute('wine', ['taskkill', '/f', '/im', 'stampede.exe'])
      await serving
      assert.ok(wasServing, output)
      assert.match(output, /CreateProcessInternalW.*Stampede\.exe/)
      assert.deepEqual(output.slice(output.indexOf('http://')).match(/CreateProcessInternalW.*/g), null)
    },
  }
}

/** Executes `line > out.txt` in a console, and presses Ctrl-C as soon as it is due. */
async function pressingCtrlC(line: string, isDue: () => boolean): Promise<Ended> {
  const program = join(drive, 'press-ctrl-c.exe')
  execFileSync(COMPILER, ['-o', program, join(import.meta.dirname, 'press-ctrl-c.c')])
  const watching = setInterval(() => {
    if (!isDue()) return
    write('press-now', '')
    clearInterval(watching)
  }, 100)
  const { code } = await execute('wine', [program, line]).finally(() => clearInterval(watching))
  return { code, output: readFileSync(join(folder, 'out.txt'), 'utf8') }
}
