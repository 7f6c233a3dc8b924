// Sets up what is needed to run: packages, the built product, and the programs for the tests.
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { isAbsolute, join } from 'node:path'
import { hasCurrentBuild, hashOfSources } from './build-stamp.mjs'
import { writeKitTypes } from './kit-types.mjs'
import { modernNode } from './node.mjs'
import { npmCi, onStderr, root, say, which } from './process.mjs'

/** Installs the locked packages unless exactly these are installed. Returns whether they are installed. */
export function installPackages() {
  if (packagesAreThere()) return true
  say('Installing packages (npm ci) …')
  const isDone = npmCi()
  if (!isDone) say('npm ci failed; see above.')
  return isDone
}

/**
 * npm records the installed packages in a hidden lock file, which it writes last. It is compared with our lock file.
 */
function packagesAreThere() {
  const installed = readJson(join(root, 'node_modules', '.package-lock.json'))?.packages
  if (installed === undefined) return false
  const wanted = Object.entries(readJson(join(root, 'package-lock.json')).packages)
  return wanted.every(
    ([path, entry]) => path === '' || entry.optional === true || installed[path]?.version === entry.version,
  )
}

function readJson(path) {
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined
}

/** Builds out/ unless the sources are unchanged since the last build. Returns whether out/ is valid. */
export async function build() {
  const sources = hashOfSources()
  if (hasCurrentBuild(sources)) return true
  say('Building …')
  // Builds into another folder and swaps it at the end, so that running programs never see an incomplete build.
  const fresh = join(root, 'node_modules', '.cache', `out-${process.pid}`)
  const env = { ...process.env, STAMPEDE_OUT: fresh }
  const done = spawnSync(
    modernNode(),
    [join('node_modules', 'electron-vite', 'bin', 'electron-vite.js'), 'build', '--logLevel', 'warn'],
    { ...onStderr, env },
  )
  const isBuilt = done.status === 0 && buildManual(fresh) && (await writeKitTypes(fresh))
  if (isBuilt) {
    writeFileSync(join(fresh, '.stamp'), sources)
    changeOver(fresh, join(root, 'out'))
  } else say('The build failed; see above.')
  rmSync(fresh, { recursive: true, force: true })
  return isBuilt
}

/** The manual lies among the files of the screens, so that the console and the desktop app both find it. */
function buildManual(out) {
  const args = [join('scripts', 'manual', 'build.ts'), join(out, 'renderer', 'manual')]
  const { status, stdout, stderr } = spawnSync(modernNode(), args, { cwd: root, encoding: 'utf8' })
  if (status !== 0) process.stderr.write(stdout + stderr)
  return status === 0
}

/**
 * npm calls this when it installs from git. It also does so after `npm ci --omit=dev`, where the build tools are
 * missing; that is not an error.
 */
export function prepare() {
  return !existsSync(join(root, 'node_modules', 'electron-vite')) || build()
}

function changeOver(fresh, out) {
  const old = `${fresh}-old`
  attempt(() => renameSync(out, old)) // the folder may not exist yet
  attempt(() => renameSync(fresh, out)) // another process may have been faster with the same sources
  rmSync(old, { recursive: true, force: true })
}

function attempt(step) {
  try {
    step()
  } catch (error) {
    if (!['ENOENT', 'ENOTEMPTY', 'EEXIST'].includes(error.code)) throw error
  }
}

/** Programs that the tests start, and the Debian packages that contain them. */
export const TOOLS = {
  'redis-server': 'redis-server',
  'chromium-headless-shell': 'chromium-headless-shell',
  nginx: 'nginx-light',
  nghttpd: 'nghttp2-server',
  wrk: 'wrk',
  openssl: 'openssl',
  jq: 'jq',
  prometheus: 'prometheus',
  'prometheus-node-exporter': 'prometheus-node-exporter',
  'prometheus-redis-exporter': 'prometheus-redis-exporter',
}

/** The same for the desktop app on Linux: a display, its window manager, two tools for it, and the library GTK. */
export const DESKTOP_TOOLS = {
  Xvfb: 'xvfb',
  openbox: 'openbox',
  xdotool: 'xdotool',
  xprop: 'x11-utils',
  'gtk-launch': 'libgtk-3-bin',
}

/**
 * Installs missing programs if this is Debian and the user is root; otherwise prints what to install. Returns whether
 * all are there.
 */
export function haveTestTools(tools = TOOLS) {
  const hasChromium = Boolean(process.env.CHROMIUM_PATH) || which('chromium') !== null
  const missing = Object.keys(tools).filter(
    (tool) =>
      !(isAbsolute(tool) ? existsSync(tool) : which(tool)) && !(tool === 'chromium-headless-shell' && hasChromium),
  )
  if (missing.length === 0) return true
  const packages = missing.map((tool) => tools[tool])
  if (process.getuid?.() !== 0 || which('apt-get') === null) {
    say(
      `The tests need ${missing.join(', ')}. Debian, Ubuntu: sudo apt-get install ${packages.join(' ')}. macOS: brew install ${missing.join(' ')}.`,
    )
    return false
  }
  say(`Installing ${packages.join(', ')} …`)
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' }
  spawnSync('apt-get', ['update', '-qq'], { ...onStderr, env })
  const install = ['-o', 'DPkg::Lock::Timeout=300', 'install', '-y', '-qq', '--no-install-recommends', ...packages]
  return spawnSync('apt-get', install, { ...onStderr, env }).status === 0
}
