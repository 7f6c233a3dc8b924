// `npm run test:team`: builds the packages for servers and desktops, and follows "Use several machines" with two hosts
// and a laptop. Each is a bare Debian 12 with its own systemd. It needs root on Debian.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { child, say } from '../../scripts/process.mjs'
import { packServer } from '../../scripts/release/server-package.ts'
import { installElectron } from '../../scripts/test-electron.mjs'
import { DESKTOP_TOOLS, haveTestTools } from '../../scripts/test-tools.mjs'
import { packForLinux } from '../package/packed.ts'
import { temporaryFolder } from '../support/folder.ts'
import { CONTAINER_TOOLS, debianRoot } from './debian-root.ts'

const electron = installElectron()
assert(
  process.getuid?.() === 0 &&
    electron !== null &&
    haveTestTools({ ...CONTAINER_TOOLS, ...DESKTOP_TOOLS, tcpdump: 'tcpdump' }),
  'This needs root on Debian, and an Electron.',
)
debianRoot()
say(`Building the packages, with Node ${process.versions.node} and ${electron.name} …`)
const [folder, desktop] = [temporaryFolder(), packForLinux(electron)]
try {
  const words = [process.execPath, join(import.meta.dirname, 'team.ts'), packServer(folder.path, 'none'), desktop.deb!]
  process.exitCode = await child('unshare', ['--net', ...words])
} finally {
  folder.remove()
  desktop.remove()
}
