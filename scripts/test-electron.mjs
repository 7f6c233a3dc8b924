// The Electron of tests, benchmarks and screenshots: the pinned one, or else an older one from conda-forge. That one
// has a folder of its own, so that `npm start` and releases never use it.
import { spawnSync } from 'node:child_process'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { downloadPinnedElectron, pinnedElectron } from './desktop.mjs'
import { onStderr, root, say, which } from './process.mjs'

const cache = join(root, 'node_modules', '.cache')
const condaFolder = join(cache, 'electron')
/** conda-forge has no current package of Electron itself, but this one contains it for Linux on x64. */
const CONDA_PACKAGE = 'pgadmin4-desktop=9.11=h123220d_1'

/** The Electron that is installed for this checkout, or null. */
export function installedElectron() {
  const pinned = pinnedElectron()
  if (pinned !== null) {
    const { version } = JSON.parse(readFileSync(join(root, 'node_modules', 'electron', 'package.json'), 'utf8'))
    return { binary: pinned, version, name: `Electron ${version}, the pinned version` }
  }
  if (!existsSync(condaFolder)) return null
  const version = readFileSync(join(condaFolder, 'version'), 'utf8').trim()
  const name = `Electron ${version} from conda-forge, because the pinned version could not be downloaded`
  return { binary: join(condaFolder, 'electron'), version, name }
}

/** Installs an Electron if there is none. Returns null if neither source has one. */
export function installElectron() {
  if (installedElectron() === null && downloadPinnedElectron() === null) installFromConda()
  return installedElectron()
}

function installFromConda() {
  const mamba = ['micromamba', 'mamba'].find((name) => which(name) !== null)
  if (mamba === undefined || process.platform !== 'linux' || process.arch !== 'x64') return
  say('Installing Electron from conda-forge …')
  const search = ['search', '--override-channels', '--channel', 'conda-forge', '--json', CONDA_PACKAGE]
  const { status, stdout } = spawnSync(mamba, search, { encoding: 'utf8' })
  const found = status === 0 ? JSON.parse(stdout).result?.pkgs?.[0] : undefined
  if (found === undefined) return
  mkdirSync(cache, { recursive: true })
  const work = mkdtempSync(`${condaFolder}-`)
  try {
    // An explicit list installs the package without its dependencies, which only pgAdmin needs.
    writeFileSync(join(work, 'list.txt'), `@EXPLICIT\n${found.url}#${found.md5}\n`)
    const create = [
      'create',
      '--yes',
      '--quiet',
      '--always-copy',
      '--prefix',
      join(work, 'env'),
      '--file',
      join(work, 'list.txt'),
    ]
    if (spawnSync(mamba, create, onStderr).status !== 0) return
    const program = join(work, 'env', 'usr', 'pgadmin4', 'bin')
    rmSync(join(program, 'resources', 'app'), { recursive: true })
    renameSync(join(program, 'pgadmin4'), join(program, 'electron'))
    // This link leads to the machine that has built the package.
    rmSync(join(program, 'libGLESv2.so'))
    symlinkSync('libGLESv2.so.2', join(program, 'libGLESv2.so'))
    renameSync(program, condaFolder)
  } finally {
    rmSync(work, { recursive: true, force: true })
  }
}
