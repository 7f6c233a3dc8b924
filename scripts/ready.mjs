// Sets up what is needed to run: the packages, the built product and its manual.
import { cpSync, existsSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { hashOfManual, hashOfProduct, readStamp, writeStamp } from './build-stamp.mjs'
import { writeKitTypes } from './kit-types.mjs'
import { npmCi, quietChild, root, say } from './process.mjs'

const out = join(root, 'out')
/** The manual lies among the files of the screens, so that the console and the desktop app both find it. */
const MANUAL = join('renderer', 'manual')

/** Installs the locked packages unless exactly these are installed. Returns whether they are installed. */
export function installPackages() {
  if (packagesAreThere(root)) return true
  say('Installing packages (npm ci) …')
  const isDone = npmCi()
  if (!isDone) say('npm ci failed; see above.')
  return isDone
}

/**
 * npm records the installed packages in a hidden lock file, which it writes last. It is compared with our lock file.
 */
export function packagesAreThere(folder) {
  const installed = readJson(join(folder, 'node_modules', '.package-lock.json'))?.packages
  if (installed === undefined) return false
  const wanted = Object.entries(readJson(join(root, 'package-lock.json')).packages)
  return wanted.every(
    ([path, entry]) => path === '' || entry.optional === true || installed[path]?.version === entry.version,
  )
}

function readJson(path) {
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined
}

/** Builds the parts of out/ whose sources have changed since the last build. Returns whether out/ is valid. */
export async function build() {
  const [last, current] = [readStamp(), { product: hashOfProduct(), manual: hashOfManual() }]
  const changed = ['product', 'manual'].filter((part) => last[part] !== current[part])
  if (changed.length === 0) return true
  say(`Building the ${changed.join(' and the ')} …`)
  // Builds into other folders and swaps them at the end, so that running programs never see an incomplete build.
  const fresh = join(root, 'node_modules', '.cache', `out-${process.pid}`)
  const manual = `${fresh}-manual`
  const parts = await Promise.all([
    !changed.includes('product') || buildProduct(fresh),
    !changed.includes('manual') || buildManual(manual),
  ])
  const isBuilt = parts.every(Boolean)
  if (!isBuilt) say('The build failed; see above.')
  else if (changed.includes('product')) {
    cpSync(changed.includes('manual') ? manual : join(out, MANUAL), join(fresh, MANUAL), { recursive: true })
    writeStamp(fresh, current)
    changeOver(fresh, out)
  } else {
    changeOver(manual, join(out, MANUAL))
    writeStamp(out, current)
  }
  for (const folder of [fresh, manual]) rmSync(folder, { recursive: true, force: true })
  return isBuilt
}

async function buildProduct(folder) {
  const args = [join('node_modules', 'electron-vite', 'bin', 'electron-vite.js'), 'build', '--logLevel', 'warn']
  const { code, output } = await quietChild(process.execPath, args, { env: { ...process.env, STAMPEDE_OUT: folder } })
  process.stderr.write(output)
  return code === 0 && writeKitTypes(folder)
}

async function buildManual(folder) {
  const { code, output } = await quietChild(process.execPath, [join('scripts', 'manual', 'build.ts'), folder])
  if (code !== 0) process.stderr.write(output)
  return code === 0
}

/**
 * npm calls this when it installs from git. It also does so after `npm ci --omit=dev`, where the build tools are
 * missing; that is not an error.
 */
export function prepare() {
  return !existsSync(join(root, 'node_modules', 'electron-vite')) || build()
}

function changeOver(fresh, place) {
  const old = `${fresh}-old`
  attempt(() => renameSync(place, old)) // the folder may not exist yet
  attempt(() => renameSync(fresh, place)) // another process may have been faster with the same sources
  rmSync(old, { recursive: true, force: true })
}

function attempt(step) {
  try {
    step()
  } catch (error) {
    if (!['ENOENT', 'ENOTEMPTY', 'EEXIST'].includes(error.code)) throw error
  }
}
