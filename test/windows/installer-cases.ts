import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { certificate, distOf, installerOf, VERSIONS, type Release } from './installers.ts'
import { execute, expectEnd, onDrive, write, type Cases } from './wine.ts'

const LOCAL = 'C:\\users\\root\\AppData\\Local'
const HOME = `${LOCAL}\\Programs\\Stampede`
const SHORTCUTS = [
  'C:\\users\\root\\AppData\\Roaming\\Microsoft\\Windows\\Start Menu\\Programs\\Stampede.lnk',
  'C:\\users\\root\\Desktop\\Stampede.lnk',
]
const USER = 'HKCU\\Environment'
const MACHINE = 'HKLM\\System\\CurrentControlSet\\Control\\Session Manager\\Environment'
const UNINSTALL = 'Software\\Microsoft\\Windows\\CurrentVersion\\Uninstall'
const OWN_PATH = '%USERPROFILE%\\bin;C:\\other'

const has = (path: string): boolean => existsSync(onDrive(path))
const binOf = (app: string): string => `${app}\\resources\\bin`

/** The first value that `reg query` finds. */
async function registry(...query: string[]): Promise<string | undefined> {
  return /REG_[A-Z_]+ +(.*)/.exec((await execute('wine', ['reg', 'query', ...query])).output)?.[1]
}

const pathOf = (owner: string): Promise<string | undefined> => registry(owner, '/v', 'Path')
const setPath = (value: string): Promise<void> =>
  expectEnd(execute('wine', ['reg', 'add', USER, '/v', 'Path', '/t', 'REG_EXPAND_SZ', '/d', value, '/f']), 0)

export async function install(release: Release, ...flags: string[]): Promise<void> {
  await expectEnd(execute('wine', [await installerOf(release), '/S', ...flags]), 0)
}

/** From an export, because `reg query` cannot print every name of a folder. */
async function uninstallCommand(owner: string): Promise<string | null> {
  const file = 'C:\\uninstall.reg'
  write(file, '')
  await execute('wine', ['reg', 'export', `${owner}\\${UNINSTALL}`, file, '/y', '/reg:64'])
  return JSON.parse(/"QuietUninstallString"=(.*)/.exec(readFileSync(onDrive(file), 'utf16le'))?.[1] ?? 'null')
}

/** As the settings of Windows do. Does nothing if the app is not installed. */
async function uninstall(owner = 'HKCU'): Promise<void> {
  const [, program, flags] = /^"(.*)" (.*)/.exec((await uninstallCommand(owner)) ?? '') ?? []
  if (program === undefined) return
  // It starts a copy of itself, and returns at once.
  await expectEnd(execute('wine', [program, ...flags!.split(' ')]), 0)
  for (let tries = 0; (await uninstallCommand(owner)) !== null; await setTimeout(500))
    assert.ok(++tries < 200, 'not uninstalled')
}

export async function removeInstallations(): Promise<void> {
  for (const owner of ['HKCU', 'HKLM']) await uninstall(owner)
  await setPath(OWN_PATH)
}

/** Installs, upgrades and uninstalls in a folder that has files of the user, also in one with a name of ours. */
async function keepsFiles(app: string, first: Release): Promise<void> {
  const files = ['checkout.yaml', 'data/users.csv', 'resources/mine.txt']
  const expectFiles = (after: string): void => {
    for (const file of files) assert.ok(has(`${app}\\${file}`), `${file} is gone after ${after}`)
  }
  rmSync(onDrive(app), { recursive: true, force: true })
  for (const file of files) write(`${app}\\${file}`, 'mine')
  await install(first, `/D=${app}`)
  expectFiles('installing')
  await install('current')
  expectFiles('the upgrade')
  assert.ok(has(`${app}\\Stampede.exe`))
  await uninstall()
  const left = readdirSync(onDrive(app), { recursive: true, encoding: 'utf8' })
  assert.deepEqual(left.sort(), [...files, 'data', 'resources'].sort())
}

/** Lets this Node for Windows execute `code`, and keeps it running during `work`. */
async function whileRunning(node: string, code: string, work: () => Promise<void>): Promise<void> {
  const mark = 'C:\\running'
  const wait = `fs.writeFileSync(process.argv[1], ''); setInterval(() => fs.existsSync(process.argv[1]) || process.exit(), 100)`
  const running = execute('wine', [node, '-e', `${code}; ${wait}`, mark])
  try {
    for (let tries = 0; !has(mark); await setTimeout(500)) assert.ok(++tries < 200, 'not started')
    await work()
  } finally {
    rmSync(onDrive(mark), { force: true })
    await running
  }
}

export const installerCases: Cases = {
  async 'installer: it and all its programs are signed'() {
    const programs = ['Stampede.exe', 'resources/bin/stampede.exe', 'resources/koffi/koffi.node']
    const unpacked = programs.map((path) => join(distOf('current'), 'win-unpacked', path))
    for (const file of [await installerOf('current'), ...unpacked])
      execFileSync('osslsigncode', ['verify', '-CAfile', certificate, '-in', file], { stdio: 'pipe' })
  },

  async 'installer: installs without PowerShell, upgrades, and uninstalls all but the data'() {
    await install('current')
    assert.equal(await pathOf(USER), `${OWN_PATH};${binOf(HOME)}`)
    assert.deepEqual(readdirSync(onDrive(binOf(HOME))), ['stampede', 'stampede.cmd', 'stampede.exe'])
    assert.deepEqual([`${HOME}\\resources\\koffi\\koffi.node`, ...SHORTCUTS].map(has), [true, true, true])
    assert.equal(await registry('HKCU\\Software\\Classes\\.stampede', '/ve'), 'Stampede run')
    const opens = await registry('HKCU\\Software\\Classes\\Stampede run\\shell\\open\\command', '/ve')
    assert.equal(opens, `"${HOME}\\Stampede.exe" "%1"`)

    write(`${LOCAL}\\Stampede\\kept.txt`, 'runs')
    await install('current')
    assert.equal(await pathOf(USER), `${OWN_PATH};${binOf(HOME)}`)

    await uninstall()
    assert.equal(await pathOf(USER), OWN_PATH)
    assert.deepEqual([HOME, ...SHORTCUTS, `${LOCAL}\\stampede-updater`].filter(has), [])
    assert.ok(has(`${LOCAL}\\Stampede\\kept.txt`))
  },

  'installer: files of the user stay in a folder with our name': () => keepsFiles('C:\\stampede-tests', 'current'),
  'installer: files of the user stay in a folder without our name': () => keepsFiles('C:\\压测', 'current'),
  'installer: files of the user stay in an upgrade from 0.3': () => keepsFiles('C:\\stampede-tests', 'former'),

  async 'installer: refuses to replace a file of the user'() {
    write('C:\\project\\resources\\icon.png', 'mine')
    await expectEnd(execute('wine', [await installerOf('current'), '/S', '/D=C:\\project']), 2)
    assert.equal(readFileSync(onDrive('C:\\project\\resources\\icon.png'), 'utf8'), 'mine')
    assert.ok(!has('C:\\project\\Stampede.exe'))
  },

  async 'installer: an upgrade from 0.3 into another folder leaves nothing of the first'() {
    await install('former', '/D=C:\\old\\Stampede')
    // As that release did with PowerShell.
    write(`${binOf('C:\\old\\Stampede')}\\path.ps1`, '')
    await setPath(`${binOf('C:\\old\\Stampede')};${OWN_PATH}`)
    await install('current', '/D=C:\\new\\Stampede')
    assert.equal(await registry(`HKCU\\${UNINSTALL}`, '/s', '/v', 'DisplayVersion'), VERSIONS.current)
    assert.equal(await pathOf(USER), `${OWN_PATH};${binOf('C:\\new\\Stampede')}`)
    await uninstall()
    assert.equal(await pathOf(USER), OWN_PATH)
    assert.deepEqual(['C:\\old\\Stampede', 'C:\\new\\Stampede', `${LOCAL}\\stampede-updater`].filter(has), [])
  },

  // Under Wine, the installer cannot end the app.
  async 'installer: an upgrade that cannot end the app leaves the old installation whole'() {
    const files = (): string[] => readdirSync(onDrive(HOME), { recursive: true, encoding: 'utf8' }).sort()
    const version = (): Promise<string | undefined> => registry(`HKCU\\${UNINSTALL}`, '/s', '/v', 'DisplayVersion')
    await install('former')
    const [before, installer] = [files(), await installerOf('current')]
    await whileRunning(`${HOME}\\Stampede.exe`, '', () => expectEnd(execute('wine', [installer, '/S']), 2))
    assert.deepEqual([await version(), files()], [VERSIONS.former, before])
    await install('current')
    assert.equal(await version(), VERSIONS.current)
  },

  async 'installer: uninstalling reports a file that is in use, and removes the rest'() {
    await install('current')
    const library = `${HOME}\\resources\\koffi\\koffi.node`
    // With _?= the uninstaller does not start a copy of itself, so its exit code is that of the work.
    const uninstaller = [`${HOME}\\Uninstall Stampede.exe`, '/currentuser', '/S', `_?=${HOME}`]
    await whileRunning('C:\\node\\node.exe', `require(${JSON.stringify(library)})`, () =>
      expectEnd(execute('wine', uninstaller), 3),
    )
    assert.deepEqual([library, `${HOME}\\Stampede.exe`].filter(has), [library])
    assert.equal(await pathOf(USER), OWN_PATH)
    rmSync(onDrive(HOME), { recursive: true })
  },

  async 'installer: for all users, it changes the PATH of the machine'() {
    const before = await pathOf(MACHINE)
    await install('current', '/allusers')
    assert.equal(await pathOf(MACHINE), `${before};${binOf('C:\\Program Files\\Stampede')}`)
    assert.equal(await pathOf(USER), OWN_PATH)
    await uninstall('HKLM')
    assert.equal(await pathOf(MACHINE), before)
  },

  async 'installer: a PATH that is longer than the strings of NSIS stays whole, and a missing one is created'() {
    const long = Array.from({ length: 600 }, (_, i) => `C:\\programs\\number-${i}`).join(';')
    await setPath(long)
    await install('current')
    assert.equal(await pathOf(USER), `${long};${binOf(HOME)}`)
    await uninstall()
    assert.equal(await pathOf(USER), long)
    await execute('wine', ['reg', 'delete', USER, '/v', 'Path', '/f'])
    await install('current')
    assert.equal(await pathOf(USER), binOf(HOME))
  },
}
