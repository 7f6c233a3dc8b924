import { execFileSync } from 'node:child_process'
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { listPackage, statFile } from '@electron/asar'
import { root, which } from '../../scripts/process.mjs'
import type { TestElectron } from '../../scripts/test-electron.mjs'

export interface Packed {
  /** The unpacked application, as an installer would install it. */
  folder: string
  /** Paths of the files in the archive, with `/`. */
  files: string[]
  deb: string | undefined
  remove(): void
}

export const CAN_BUILD_DEB = which('dpkg-deb') !== null

/** Packs the built `out/` as a release does: with a real Electron, the archive and the fuses. */
export function packForLinux({ binary, version }: TestElectron): Packed {
  return pack(() => [
    ...['--linux', CAN_BUILD_DEB ? 'deb' : 'dir', '--config', 'electron-builder.release.yml'],
    ...[`-c.electronDist=${dirname(binary)}`, `-c.electronVersion=${version}`],
  ])
}

/** Packs everything except Electron for Windows, which cannot be downloaded everywhere. */
export function packForWindows(): Packed {
  return pack((work) => {
    const electron = join(work, 'electron')
    for (const name of ['locales', 'resources']) mkdirSync(join(electron, name), { recursive: true })
    writeFileSync(join(electron, 'locales', 'en-US.pak'), '')
    copyFileSync(someWindowsProgram(), join(electron, 'electron.exe'))
    return ['--win', 'dir', '--x64', `-c.electronDist=${electron}`, '-c.win.signAndEditExecutable=false']
  })
}

function pack(flagsIn: (work: string) => string[]): Packed {
  const work = mkdtempSync(join(tmpdir(), 'stampede-package-'))
  const dist = join(work, 'dist')
  const builder = join(root, 'node_modules', 'electron-builder', 'cli.js')
  const env = { ...process.env, USE_SYSTEM_FPM: 'true', PATH: import.meta.dirname + delimiter + process.env['PATH'] }
  const flags = [...flagsIn(work), '--publish', 'never', `-c.directories.output=${dist}`]
  execFileSync(process.execPath, [builder, ...flags], { cwd: root, env, encoding: 'utf8', stdio: 'pipe' })
  const made = readdirSync(dist).map((name) => join(dist, name))
  const folder = made.find((path) => path.endsWith('-unpacked'))!
  const archive = join(folder, 'resources', 'app.asar')
  return {
    folder,
    files: listPackage(archive, { isPack: false })
      .filter((path) => !('files' in statFile(archive, path.slice(1))))
      .map((path) => path.replaceAll('\\', '/')),
    deb: made.find((path) => path.endsWith('.deb')),
    remove: () => rmSync(work, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 }),
  }
}

/**
 * Returns any Windows program, because electron-builder reads and changes its resources. This one belongs to a
 * dependency.
 */
function someWindowsProgram(): string {
  return join(
    dirname(createRequire(import.meta.url).resolve('electron-winstaller/package.json')),
    'vendor',
    '7z-x64.exe',
  )
}
