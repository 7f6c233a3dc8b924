import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../../scripts/process.mjs'
import { cache, checkout, windowsNode } from './debian.ts'
import { drive, execute, expectEnd } from './wine.ts'

/**
 * Builds Windows installers with the project's settings and electron-builder's templates. What electron-builder would
 * download has stand-ins: Node for Electron, Debian's NSIS, and `nsis-plugins.c`.
 */

export const VERSIONS = {
  current: JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version as string,
  former: '0.3.0',
}
export type Release = keyof typeof VERSIONS

/** Its uninstaller deletes the whole folder. */
const FORMER_COMMIT = '51327f27'
const tools = '/tmp/tools'
export const certificate = join(tools, 'certificate.pem')
export const distOf = (release: Release): string => join(cache, `dist-${release}`)

const built = new Map<Release, Promise<string>>()

/** The path of an installer. The current one is signed. */
export function installerOf(release: Release): Promise<string> {
  if (!built.has(release)) built.set(release, build(release))
  return built.get(release)!
}

async function build(release: Release): Promise<string> {
  if (!existsSync(tools)) makeTools()
  for (const path of [distOf(release), join(checkout, 'out')]) rmSync(path, { recursive: true, force: true })
  cpSync(join(root, 'out'), join(checkout, 'out'), { recursive: true })
  const settings = {
    extends: './electron-builder.yml',
    electronDist: join(tools, 'electron'),
    directories: { output: distOf(release) },
    extraMetadata: { version: VERSIONS[release] },
    win: { signtoolOptions: { publisherName: 'Test' } },
    // Debian's NSIS warns about some of its own translations, and any warning fails the build.
    nsis: { installerLanguages: ['en_US', 'zh_CN'], ...(release === 'former' && { include: formerScript() }) },
  }
  writeFileSync(join(checkout, 'test.json'), JSON.stringify(settings))
  const signing = { CSC_LINK: join(tools, 'test.p12'), CSC_KEY_PASSWORD: 'test', USE_SYSTEM_SIGNCODE: 'true' }
  const env = {
    ELECTRON_BUILDER_NSIS_DIR: join(tools, 'nsis'),
    ELECTRON_BUILDER_NSIS_RESOURCES_DIR: join(tools, 'nsis'),
    ELECTRON_BUILDER_ICONS_TOOLSET_DIR: join(tools, 'icons'),
    ELECTRON_BUILDER_7ZIP_PATH: '/usr/bin/7za',
    ELECTRON_BUILDER_COMPRESSION_LEVEL: '1',
    ELECTRON_BUILDER_OFFLINE: 'true',
    ...(release === 'current' && signing),
  }
  const builder = join(root, 'node_modules', 'electron-builder', 'cli.js')
  const flags = ['--win', '--x64', '--publish', 'never', '--config', 'test.json']
  await expectEnd(execute('node', [builder, ...flags], { cwd: checkout, env }), 0)
  return join(distOf(release), `stampede-${VERSIONS[release]}-win-x64.exe`)
}

function formerScript(): string {
  const path = join(tools, 'former.nsh')
  writeFileSync(path, run('git', '-C', root, 'show', `${FORMER_COMMIT}:resources/windows/installer.nsh`))
  return path
}

function run(program: string, ...args: string[]): Buffer {
  return execFileSync(program, args, { cwd: tools, stdio: 'pipe' })
}

function makeTools(): void {
  for (const path of ['nsis/plugins/x86-unicode', 'icons', 'electron/locales', 'electron/resources'])
    mkdirSync(join(tools, path), { recursive: true })

  symlinkSync('/usr/bin/makensis', join(tools, 'nsis', 'makensis'))
  run(
    'i686-w64-mingw32-gcc',
    '-Os',
    '-s',
    '-shared',
    '-static',
    '-o',
    'a.dll',
    join(import.meta.dirname, 'nsis-plugins.c'),
  )
  for (const name of ['StdUtils', 'UAC', 'WinShell', 'nsis7z'])
    cpSync(join(tools, 'a.dll'), join(tools, `nsis/plugins/x86-unicode/${name}.dll`))
  for (const ending of ['exe', 'dll'])
    cpSync(join(root, `node_modules/electron-winstaller/vendor/7z-x64.${ending}`), join(drive, 'tools', `7z.${ending}`))

  const icons = [16, 32, 48].map((size) => join(root, `resources/icons/${size}x${size}.png`))
  run('icotool', '-c', '-o', 'icons/icon.ico', ...icons, '-r', join(root, 'resources/icons/256x256.png'))
  writeFileSync(
    join(tools, 'icons', 'icon-tool.js'),
    `const out = process.argv.find((word) => word.startsWith('--out=')).slice(6)
    require('fs').cpSync(__dirname + '/icon.ico', out + '/icon.ico')`,
  )

  for (const language of ['en-US', 'zh-CN']) writeFileSync(join(tools, `electron/locales/${language}.pak`), '')
  const electron = join(tools, 'electron', 'electron.exe')
  run('osslsigncode', 'remove-signature', '-in', join(windowsNode, 'node.exe'), '-out', electron)
  writeFileSync(electron, asWindowProgram(readFileSync(electron)))

  const subject = ['-subj', '/CN=Test', '-addext', 'extendedKeyUsage=codeSigning']
  run('openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-keyout', 'key.pem', '-out', certificate, ...subject)
  run(
    'openssl',
    'pkcs12',
    '-export',
    '-inkey',
    'key.pem',
    '-in',
    certificate,
    '-out',
    'test.p12',
    '-passout',
    'pass:test',
  )
}

/** As Electron is. Such a program does not join the console of its parent, so it gets no Ctrl-C. */
function asWindowProgram(program: Buffer): Buffer {
  const subsystemAt = program.readUInt32LE(60) + 92
  program.writeUInt16LE(2, subsystemAt)
  return program
}
