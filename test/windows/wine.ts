import { execFileSync, spawn, spawnSync } from 'node:child_process'
import {
  closeSync,
  cpSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { root, say, which } from '../../scripts/process.mjs'
import { haveTestTools } from '../../scripts/test-tools.mjs'
import { buildLauncher, COMPILER } from '../../scripts/windows-launcher.mjs'

/** A Windows made of Wine and Node for Windows, in which the built product is laid out as by its installer. */

const cache = join(root, 'node_modules', '.cache', 'windows')
export const drive = join(cache, 'prefix', 'drive_c')
export const app = join(drive, 'Program Files', 'Stampede')
export const product = join(app, 'resources', 'app.asar')
/** The current folder of commands. */
export const folder = join(drive, '压测 tests')
export const powershell: string = which('pwsh') ?? join(cache, 'powershell', 'bin', 'pwsh')

const KOFFI = '@koromix/koffi-win32-x64'
const TIMEOUT_MS = 180_000
const env = {
  PATH: `${process.env['PATH']}:${join(cache, 'powershell', 'bin')}`,
  HOME: cache,
  LANG: 'C.UTF-8',
  WINEPREFIX: join(cache, 'prefix'),
  WINEDEBUG: '-all',
  WINEDLLOVERRIDES: 'mscoree,mshtml=;winemenubuilder.exe=d',
  WINEPATH: 'C:\\Program Files\\Stampede\\resources\\bin;C:\\node',
  STAMPEDE_DATA_DIR: 'C:\\data',
  DOTNET_SYSTEM_GLOBALIZATION_INVARIANT: '1',
  POWERSHELL_TELEMETRY_OPTOUT: '1',
  POWERSHELL_UPDATECHECK: 'Off',
}

/** Installs what is missing, or says what to install. Returns whether everything is there. */
export function setUpWindows(): boolean {
  if (process.platform !== 'linux' || process.arch !== 'x64') {
    say('These tests need Linux on x64.')
    return false
  }
  if (!haveTestTools({ wine: 'wine', wineserver: 'wine64', [COMPILER]: 'gcc-mingw-w64-x86-64-win32' })) return false
  const ready = join(cache, 'ready')
  if (existsSync(ready)) return true
  if (which('micromamba') === null) {
    say('These tests need micromamba (https://mamba.readthedocs.io) to install Node for Windows and PowerShell.')
    return false
  }
  say('Installing Node for Windows and PowerShell …')
  rmSync(cache, { recursive: true, force: true })
  mkdirSync(cache, { recursive: true })
  execFileSync('wine', ['winecfg', '-v', 'win10'], { env, stdio: 'ignore' })
  const install = (prefix: string, ...args: string[]) =>
    execFileSync('micromamba', ['create', '-y', '-q', '-p', prefix, '-c', 'conda-forge', ...args])
  // Node 24 does not start under Wine 8.
  install(join(drive, 'node'), '--platform', 'win-64', 'nodejs=22')
  if (!existsSync(powershell)) install(join(cache, 'powershell'), 'powershell')
  writeFileSync(ready, '')
  return true
}

/** Node stands in for Electron, and a folder for the archive. */
export function installProduct(): void {
  for (const path of [app, folder, join(drive, 'data'), join(drive, 'npm')])
    rmSync(path, { recursive: true, force: true })
  mkdirSync(folder)
  for (const name of ['out', 'package.json']) cpSync(join(root, name), join(product, name), { recursive: true })
  cpSync(join(root, 'resources', 'bin'), join(app, 'resources', 'bin'), { recursive: true })
  cpSync(join(drive, 'node', 'node.exe'), join(app, 'Stampede.exe'))
  cpSync(join(koffi(), 'win32_x64', 'koffi.node'), join(app, 'resources', 'koffi', 'koffi.node'))
  buildLauncher(app)
  // Wine 8 lacks TCP_KEEPALIVE, so every connection would fail.
  const chunks = join(product, 'out', 'main', 'chunks')
  for (const path of readdirSync(chunks).map((name) => join(chunks, name)))
    if (path.endsWith('js'))
      writeFileSync(path, readFileSync(path, 'utf8').replaceAll('.setKeepAlive(true, KEEP_ALIVE_MS)', ''))
}

/** The folder of the package that requests the 1 ms timer, which npm installs only on Windows. */
function koffi(): string {
  const version = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).optionalDependencies[KOFFI] as string
  const path = join(cache, `koffi-${version}`)
  if (existsSync(path)) return path
  const file = execFileSync('npm', ['pack', '--silent', `${KOFFI}@${version}`], { cwd: cache, encoding: 'utf8' })
  execFileSync('tar', ['xzf', file.trim()], { cwd: cache })
  renameSync(join(cache, 'package'), path)
  return path
}

/** Whether a running process of the product has loaded this library. */
export function hasLoaded(library: string): boolean {
  return readdirSync('/proc').some((id) => {
    const read = (name: string): string => readFileSync(join('/proc', id, name), 'utf8')
    try {
      return read('cmdline').includes('Stampede.exe') && read('maps').includes(library)
    } catch {
      // Not a process, or it has ended.
      return false
    }
  })
}

/** Ends the programs of this Wine prefix, and no others. */
export function shutDown(): void {
  spawnSync('wineserver', ['-k'], { env })
}

export interface Ended {
  code: number | null
  output: string
}

export interface Options {
  cwd?: string
  env?: NodeJS.ProcessEnv
}

const outputFile = join(cache, 'output')

/** What the latest program has printed so far. */
export const printed = (): string => readFileSync(outputFile, 'utf8')

export function execute(program: string, args: string[], options: Options = {}): Promise<Ended> {
  // Under Wine, Node can write to files, but not to pipes of Linux.
  rmSync(outputFile, { force: true })
  const file = openSync(outputFile, 'a')
  const child = spawn(program, args, {
    cwd: options.cwd ?? folder,
    env: { ...env, ...options.env },
    stdio: ['ignore', file, file],
    timeout: TIMEOUT_MS,
  })
  closeSync(file)
  return new Promise((resolve, reject) =>
    child.on('error', reject).on('exit', (code) => resolve({ code, output: printed() })),
  )
}

/** Executes a line as if it were typed in cmd. */
export function cmd(line: string, options: Options = {}): Promise<Ended> {
  // Wine would add quotes to the line, so Node starts cmd.
  const start = `process.exitCode = child_process.spawnSync(process.argv[1], { shell: true, stdio: 'inherit' }).status`
  return execute('wine', ['C:\\node\\node.exe', '-e', start, line], options)
}

/** Executes a line in PowerShell for Linux, because Wine has none. `stampede` is the launcher under Wine. */
export function pwsh(line: string): Promise<Ended> {
  const alias = `function stampede { wine stampede.exe @args }`
  return execute(powershell, ['-NoProfile', '-Command', `${alias}; ${line}; exit $LASTEXITCODE`])
}
