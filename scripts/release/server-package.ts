// `npm run dist -- server`: packs the built out/, the Node that runs this script, a code cache and the unit files as a deb.
import { execFileSync } from 'node:child_process'
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { root } from '../process.mjs'

const NAME = 'stampede-server'
const HOME = 'usr/lib/stampede'
const DOC = `usr/share/doc/${NAME}`
const SCRIPTS = ['postinst', 'prerm', 'postrm']
const ARCHITECTURES: Record<string, string> = { x64: 'amd64', arm64: 'arm64' }
const NODE_LICENSE = join(process.execPath, '..', '..', 'LICENSE')

/** The libraries that the build of nodejs.org is linked to, and their packages, in the versions that Node supports. */
const LIBRARIES: [RegExp, string][] = [
  [/^lib(c|dl|m|pthread|rt)\.so/, 'libc6 (>= 2.28)'],
  [/^libstdc\+\+\.so/, 'libstdc++6 (>= 8)'],
  [/^libgcc_s\.so/, 'libgcc-s1'],
  [/^libatomic\.so/, 'libatomic1'],
]

const project = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
  version: string
  author: string
  homepage: string
}

/**
 * Returns the path of the deb.
 * @param compression as dpkg-deb names it. Tests save a minute with `none`.
 */
export function packServer(folder: string, compression = 'xz'): string {
  const architecture = process.platform === 'linux' ? ARCHITECTURES[process.arch] : undefined
  if (architecture === undefined) throw new Error('The package for servers can only be built on Linux, x64 or Arm.')
  const deb = join(folder, `${NAME}-${project.version}-linux-${architecture}.deb`)
  const tree = mkdtempSync(join(tmpdir(), `${NAME}-`))
  try {
    for (const [to, from] of Object.entries(contents()))
      cpSync(from, join(tree, to), { recursive: true, dereference: true, filter: isShipped })
    const command = ['bin/node', 'out/main/cli.js'].map((path) => join(tree, HOME, path))
    execFileSync(process.execPath, [join(import.meta.dirname, 'ship-code-cache.ts'), ...command], { stdio: 'pipe' })
    writeFileSync(join(tree, 'DEBIAN', 'control'), controlFile(architecture, kibibytesOf(tree)))
    // The rights must not depend on the umask or the file system of the checkout.
    execFileSync('chmod', ['-R', 'u=rwX,go=rX,a-s', tree])
    for (const program of ['usr/bin/stampede', ...SCRIPTS.map((name) => `DEBIAN/${name}`)])
      chmodSync(join(tree, program), 0o755)
    mkdirSync(folder, { recursive: true })
    execFileSync('dpkg-deb', ['--root-owner-group', `-Z${compression}`, '--build', tree, deb], { stdio: 'pipe' })
    return deb
  } finally {
    rmSync(tree, { recursive: true, force: true })
  }
}

/** The paths in the package, and where each comes from. */
function contents(): Record<string, string> {
  const own = join(root, 'resources', 'linux', 'server')
  const units = readdirSync(join(root, 'deploy')).filter((name) => name.endsWith('.service'))
  const paths: [string, string][] = [
    ['usr/bin/stampede', join(own, 'stampede')],
    [`${HOME}/bin/node`, process.execPath],
    [`${HOME}/package.json`, join(root, 'package.json')],
    [`${HOME}/out/main`, join(root, 'out', 'main')],
    [`${HOME}/out/renderer`, join(root, 'out', 'renderer')],
    [`${DOC}/copyright`, join(root, 'LICENSE')],
    [`${DOC}/licenses/command.md`, join(root, 'out', 'main', 'licenses.md')],
    [`${DOC}/licenses/console.md`, join(root, 'out', 'renderer', 'licenses.md')],
  ]
  if (existsSync(NODE_LICENSE)) paths.push([`${DOC}/licenses/node.txt`, NODE_LICENSE])
  for (const name of units) paths.push([`lib/systemd/system/${name}`, join(root, 'deploy', name)])
  for (const name of SCRIPTS) paths.push([`DEBIAN/${name}`, join(own, name)])
  return Object.fromEntries(paths)
}

/** The Debian packages that this Node needs. Throws for other builds, such as a distribution's, which need more. */
export function packagesForNode(): string[] {
  const linked = execFileSync('ldd', [process.execPath], { encoding: 'utf8' }).matchAll(/(lib\S+) =>/g)
  const packages = linked.map(([, library]) => {
    const known = LIBRARIES.find(([name]) => name.test(library!))
    if (known === undefined) throw new Error(`${process.execPath} needs ${library}. Use the Node of nodejs.org.`)
    return known[1]
  })
  return [...new Set(packages)].sort()
}

function isShipped(path: string): boolean {
  return !path.endsWith('.map')
}

function kibibytesOf(folder: string): number {
  return Number.parseInt(execFileSync('du', ['-sk', folder], { encoding: 'utf8' }))
}

function controlFile(architecture: string, kibibytes: number): string {
  const fields = {
    Package: NAME,
    // For dpkg, 1.0.0~rc.1 comes before 1.0.0.
    Version: project.version.replace('-', '~'),
    Architecture: architecture,
    Maintainer: project.author,
    'Installed-Size': kibibytes,
    Depends: packagesForNode().join(', '),
    Recommends: 'redis-server | valkey-server',
    // The package of the desktop app, which also has /usr/bin/stampede.
    Conflicts: 'stampede',
    Section: 'net',
    Priority: 'optional',
    Homepage: project.homepage,
    Description:
      'load testing: workers, command line and console\n Contains its own Node.js, and needs no desktop. It starts no service by itself.',
  }
  return Object.entries(fields)
    .map(([name, value]) => `${name}: ${value}\n`)
    .join('')
}

if (import.meta.main) {
  if (!existsSync(NODE_LICENSE))
    throw new Error(
      `${NODE_LICENSE} is missing, and must be shipped. Use a Node that is unpacked as nodejs.org offers it.`,
    )
  console.log(packServer(join(root, 'dist')))
}
