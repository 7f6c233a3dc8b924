// `npm run test:team [-- guide|hosts|upgrade]`: builds the packages, and uses them on machines that are each a bare Debian 12
// with its own systemd. It needs root on Debian, and `upgrade` needs micromamba.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { child, say } from '../../scripts/process.mjs'
import { packServer } from '../../scripts/release/server-package.ts'
import { installElectron } from '../../scripts/test-electron.mjs'
import { DESKTOP_TOOLS, haveTestTools } from '../../scripts/test-tools.mjs'
import { packForLinux } from '../package/packed.ts'
import { temporaryFolder } from '../support/folder.ts'
import { CONTAINER_TOOLS, debianRoot } from './debian-root.ts'
import { releasedDeb } from './released-package.ts'

const withoutNetwork = (file: string, ...args: string[]) =>
  child('unshare', ['--net', process.execPath, join(import.meta.dirname, file), ...args])

/** Follows "Use several machines" with two hosts and a laptop. */
async function guide(serverDeb: string): Promise<number> {
  const electron = installElectron()
  assert(electron !== null && haveTestTools({ ...DESKTOP_TOOLS, tcpdump: 'tcpdump' }), 'This needs an Electron.')
  say(`Building the desktop app, with ${electron.name} …`)
  const desktop = packForLinux(electron)
  try {
    return await withoutNetwork('team.ts', serverDeb, desktop.deb!)
  } finally {
    desktop.remove()
  }
}

const CASES: Record<string, (serverDeb: string) => Promise<number>> = {
  guide,
  hosts: (serverDeb) => withoutNetwork('hosts.ts', serverDeb),
  upgrade: async (serverDeb) =>
    (await withoutNetwork('upgrade.ts', releasedDeb(), serverDeb, 'idle')) ||
    withoutNetwork('upgrade.ts', releasedDeb(), serverDeb, 'running'),
}

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(CASES)
assert(
  names.every((name) => Object.hasOwn(CASES, name)),
  `The cases are: ${Object.keys(CASES).join(', ')}.`,
)
assert(process.getuid?.() === 0 && haveTestTools(CONTAINER_TOOLS), 'This needs root on Debian.')
debianRoot()
say(`Building the package for servers, with Node ${process.versions.node} …`)
const folder = temporaryFolder()
try {
  const serverDeb = packServer(folder.path, 'none')
  for (const name of names) process.exitCode ||= await CASES[name]!(serverDeb)
} finally {
  folder.remove()
}
