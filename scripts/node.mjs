// The Node that runs the product. If the current one is too old, a newer one is installed for this checkout only.
import { spawnSync } from 'node:child_process'
import { mkdirSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { npmCi, onStderr, root, say, which } from './process.mjs'

const bin = join(root, 'node_modules', '.bin')
/** For a Node from conda-forge. `npm ci` removes it, and conda then installs it again from its cache. */
const condaFolder = join(root, 'node_modules', '.cache', 'node')
/** For a Node from npm, whose packages are not published by the makers of Node. */
const npmFolder = join(root, 'scripts', 'node')

/** Whether this version has node:sqlite without a flag, type stripping without a warning, and module.registerHooks. */
export function isModern(version) {
  const [major = 0, minor = 0] = version.split('.').map(Number)
  return major > 22 || (major === 22 && minor >= 19)
}

let found = null

/** The path of a Node that can run the product: the current one, or one that is installed for this checkout. */
export function modernNode() {
  found ??= isModern(process.versions.node) ? process.execPath : (modernIn(bin) ?? modernIn(condaFolder) ?? install())
  if (found !== null) return found
  say(`Stampede needs Node 22.19 or newer; this is ${process.versions.node}. Install Node 24.`)
  process.exit(1)
}

function modernIn(folder) {
  const node = which('node', [folder])
  const version = node && spawnSync(node, ['-p', 'process.versions.node'], { encoding: 'utf8' }).stdout?.trim()
  return version && isModern(version) ? node : null
}

/** Installs Node 24. Prefers conda-forge, which builds Node from source, to the third-party packages on npm. */
function install() {
  say(`Installing Node 24 for this checkout, because this is Node ${process.versions.node} …`)
  const node = installWithConda() ?? installWithNpm()
  if (node === null || process.platform === 'win32') return node
  mkdirSync(bin, { recursive: true })
  rmSync(join(bin, 'node'), { force: true })
  symlinkSync(node, join(bin, 'node'))
  return join(bin, 'node')
}

function installWithConda() {
  const conda = ['micromamba', 'mamba', 'conda'].find((name) => which(name) !== null)
  if (conda === undefined) return null
  const packages = ['--override-channels', '--channel', 'conda-forge', 'nodejs=24']
  spawnSync(conda, ['create', '--yes', '--quiet', '--prefix', condaFolder, ...packages], onStderr)
  return modernIn(join(condaFolder, 'bin')) ?? modernIn(condaFolder)
}

function installWithNpm() {
  npmCi('--prefix', npmFolder)
  return modernIn(join(npmFolder, 'node_modules', '.bin'))
}
